import { relative } from 'node:path'
import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { overridePathOf } from '../../embedded/project/override-path.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import { findEnclosingProject } from './project-discovery.ts'

/** A schema, or the name of a seed document that can have one. */
const MAY_BIND = /(key|value)Schema|\.(ya?ml|json)\b/

/** The project's files are invalid, so the schemas of its topics are unknown. */
export class ProjectBindingsError extends Error {}

/** Returns the bindings of the working directory's project. @throws ProjectBindingsError */
export async function projectBindings(): Promise<TopicBindings> {
  const file = findEnclosingProject()
  if (file === undefined) return new Map()
  const disk = new NodeDisk()
  try {
    // The loader takes longer than the rest of a command.
    const mayBind = (path: string) => MAY_BIND.test(disk.readFile(path)?.toString() ?? '')
    if (![file, overridePathOf(file)!].some(mayBind)) return new Map()
    const { readProjectBindings } = await import('../../embedded/project/project-bindings.ts')
    const bindings = await readProjectBindings(relative('', file))
    return new Map([...bindings].map(([topic, each]) => [topic, { ...each, isAssumed: true }]))
  } catch (cause) {
    const message = `cannot read the schemas of the project's topics: ${(cause as Error).message}`
    throw new ProjectBindingsError(message, { cause })
  }
}
