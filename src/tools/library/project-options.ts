import { seedsOf } from '../embedded/embedded-kafka.ts'
import { profileIn } from '../embedded/options/profiles.ts'
import type { BrokerOptions } from '../embedded/options/start-options.ts'
import { loggerOf, withDefaultLogger } from '../embedded/options/user-logger.ts'
import { forOneBroker, forTests, mergeOptions } from '../embedded/project/project.ts'

/**
 * Completes a test's options from `SAMSA_PROFILE`, and then from its project file.
 * @param given validated options
 * @throws TypeError
 */
export async function withProject<T extends BrokerOptions>(
  given: T,
  kind: 'broker' | 'cluster',
): Promise<T> {
  const profile = given.profile ?? profileIn(process.env)
  const options = { ...given, ...(profile !== undefined && { profile }) }
  if (given.project === undefined) return options
  if (typeof given.project !== 'string' || given.project === '') {
    throw new TypeError("project must be the path of a file, such as 'samsa.config.yaml'")
  }
  const { loadProject } = await import('../embedded/project/project-file.ts')
  const logger = loggerOf(withDefaultLogger(given).logger)
  const warn = (message: string): void =>
    logger.warn(
      { usage: true },
      `${message}, because startBroker runs one broker. Use startCluster`,
    )
  const whole = forTests(await loadProject(given.project))
  const project = kind === 'broker' ? forOneBroker(whole, warn) : whole
  return { ...mergeOptions(project.options, options), seed: [...project.seeds, ...seedsOf(given)] }
}
