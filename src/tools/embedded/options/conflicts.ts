import { MAX_PORT } from '../../../env/net/address-text.ts'
import { keyProblem, type Problem } from '../../../util/key-path.ts'
import type { StartOptions } from './start-options.ts'

type RelatedOption = 'port' | 'brokers' | 'controlPort' | 'controlToken' | 'consolePort'

/**
 * Describes the first combination of options that cannot work, if there is one.
 * @param nameOf returns the name by which the user knows an option, such as its flag
 */
export function findConflict(
  options: Pick<StartOptions, RelatedOption>,
  nameOf: (option: RelatedOption) => string = (option) => option,
): Problem | undefined {
  const { port = 0, brokers, controlPort, controlToken, consolePort } = options
  if (controlToken !== undefined && controlPort === undefined && consolePort === false) {
    return keyProblem(nameOf('controlToken'), `requires the console, or ${nameOf('controlPort')}`)
  }
  if (brokers !== undefined && port + brokers - 1 > MAX_PORT) {
    return keyProblem(nameOf('brokers'), `${brokers}: not enough ports from ${port} to ${MAX_PORT}`)
  }
  return undefined
}
