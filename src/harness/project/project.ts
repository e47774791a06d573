import { withoutPlacement } from '../options/placement.js'
import type { ClusterOptions } from '../options/start-options.js'
import type { LoadedSeed } from '../seed/loaded-seed.js'

/** The start options that are plain data. */
export type ProjectOptions = Omit<ClusterOptions, 'logger' | 'project' | 'seed'>

/** A validated project file. */
export interface Project {
  readonly path: string
  readonly options: ProjectOptions
  readonly seeds: readonly LoadedSeed[]
}

/** The options that only a cluster has. */
export const CLUSTER_KEYS = ['brokers', 'controllers', 'racks'] as const

/** Removes the ports and the directory, so that a test cannot collide with a developer's broker. */
export function forTests(project: Project): Project {
  const { port, directory, controlPort, controlToken, consolePort, ...rest } = project.options
  const options: ProjectOptions = {
    profile: 'test',
    ...rest,
    port: 0,
    ...(consolePort === false && { consolePort }),
    schemaRegistry: Boolean(rest.schemaRegistry) && { port: 0 },
    config: withoutPlacement(Object.entries(rest.config ?? {})),
  }
  return { ...project, options }
}

/**
 * Removes the options of a cluster, for an entry point that runs one broker.
 * @param warn receives the start of a sentence about the removed options, if there are any
 */
export function forOneBroker(project: Project, warn: (message: string) => void): Project {
  const { brokers, controllers, racks, ...options } = project.options
  const ignored = CLUSTER_KEYS.filter((key) => project.options[key] !== undefined)
  if (ignored.length > 0) warn(`${project.path}: ignored ${ignored.join(', ')}`)
  return { ...project, options }
}
