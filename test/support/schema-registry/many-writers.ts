import type { SchemaRegistry } from '../../../src/tools/schema-registry/registry.ts'
import { fields } from './started-registry.ts'

const WRITERS = 100

/**
 * Registers each schema under two subjects, from many concurrent writers spread over the registries. Returns
 * the problems with the resulting ids and versions.
 */
export async function registerConcurrently(
  registries: readonly SchemaRegistry[],
  schemas: number,
): Promise<readonly string[]> {
  await registries[0]!.updateConfig(undefined, { compatibilityLevel: 'NONE' })
  const problems: string[] = []
  const ids = new Map<string, number>()
  const write = async (writer: number) => {
    for (let at = writer; at < schemas * 2; at += WRITERS) {
      const name = `f${at % schemas}`
      const subject = at < schemas ? `left-${at % 7}` : `right-${at % 3}`
      const registry = registries[at % registries.length]!
      const { id } = await registry.register(subject, { schema: fields(name) })
      const known = ids.get(name) ?? id
      if (known !== id) problems.push(`${name} has the ids ${known} and ${id}`)
      ids.set(name, id)
    }
  }
  await Promise.all(Array.from({ length: WRITERS }, (_, writer) => write(writer)))

  const given = [...ids.values()].sort((a, b) => a - b)
  if (given.some((id, at) => id !== at + 1)) problems.push(`the ids are ${given}`)
  for (const registry of registries) {
    for (const subject of await registry.subjects()) {
      const versions = await registry.versions(subject)
      if (versions.some((version, at) => version !== at + 1))
        problems.push(`${subject}: ${versions}`)
    }
  }
  return problems
}
