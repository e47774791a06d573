import { withoutPlacement } from '../options/placement.ts'
import { DEFAULT_PROFILE } from '../options/profiles.ts'
import type { StartOptions } from '../options/start-options.ts'
import { CLUSTER_KEYS } from '../options/start-options.ts'
import type { LoadedSeed } from '../seed/loaded-seed.ts'

export interface ProjectOptions extends StartOptions {
  /** The port of a listener for local containers. Only the command opens it. */
  readonly dockerPort?: number
}

/** A validated project file. */
export interface Project {
  readonly path: string
  readonly options: ProjectOptions
  readonly seeds: readonly LoadedSeed[]
}

/** Removes the ports and the directory, so that a test cannot collide with a developer's broker. */
export function forTests(project: Project): Project {
  const { port, dockerPort, directory, controlPort, controlToken, consolePort, ...rest } =
    project.options
  const options: StartOptions = {
    profile: DEFAULT_PROFILE,
    ...rest,
    port: 0,
    ...(consolePort === false && { consolePort }),
    ...(rest.schemaRegistry !== undefined && {
      schemaRegistry: rest.schemaRegistry && { port: 0 },
    }),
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

/** Completes the options of a call or a command line from a project's. Settings are merged by name. */
export function mergeOptions<T extends Pick<StartOptions, 'config'>>(
  defaults: StartOptions,
  given: T,
): T {
  const specified = Object.entries(given).filter(([, value]) => value !== undefined)
  return {
    ...defaults,
    ...(Object.fromEntries(specified) as T),
    config: { ...defaults.config, ...given.config },
  }
}
