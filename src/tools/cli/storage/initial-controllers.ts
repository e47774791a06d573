import { MAX_PORT } from '../../../env/net/address-text.ts'
import { parseUuid } from '../../../protocol/codec/uuid.ts'
import type { ReplicaKey } from '../../../raft/voter-set.ts'

/** An entry of `--initial-controllers`. */
export interface InitialController {
  readonly key: ReplicaKey
  readonly host: string
  readonly port: number
}

/**
 * Parses a list such as `1@kafka1:9093:JEXY6aqzQY-32P5TStzaFg,2@[::1]:9093:…` and sorts it by node ID.
 *
 * @throws Error with Kafka's message (`DynamicVoters`)
 */
export function initialControllers(text: string): readonly InitialController[] {
  const controllers = text
    .trim()
    .split(',')
    .flatMap((each) => (each === '' ? [] : initialController(each.trim())))
    .sort((a, b) => a.key.id - b.key.id)
  if (controllers.length === 0) throw new Error('No voters given.')
  const duplicate = controllers.find(({ key }, i) => key.id === controllers[i + 1]?.key.id)
  if (duplicate === undefined) return controllers
  throw new Error(`Node id ${duplicate.key.id} was specified more than once.`)
}

function initialController(text: string): InitialController {
  const at = text.indexOf('@')
  if (at < 0) throw new Error('No @ found in dynamic voter string.')
  if (at === 0) throw new Error('Invalid @ at beginning of dynamic voter string.')
  const id = parseInteger(text.slice(0, at), 'node id')
  if (id < 0) throw new Error(`Invalid negative node id ${id} in dynamic voter string.`)
  const [host, rest] = splitHost(text.slice(at + 1))
  if (!rest.startsWith(':')) throw new Error('Port section must start with a colon.')
  const end = rest.indexOf(':', 1)
  if (end < 0) throw new Error('No colon following port could be found.')
  const port = parseInteger(rest.slice(1, end), 'port')
  if (port < 0 || port > MAX_PORT) {
    throw new Error(`Invalid port ${port} in dynamic voter string.`)
  }
  const directoryId = parseUuid(rest.slice(end + 1))
  if (directoryId !== undefined) return { key: { id, directoryId }, host, port }
  throw new Error('Failed to parse directory ID in dynamic voter string.')
}

function splitHost(text: string): [host: string, rest: string] {
  if (text === '') throw new Error('No hostname found after node id.')
  const isBracketed = text.startsWith('[')
  const end = text.indexOf(isBracketed ? ']' : ':')
  if (end >= 0)
    return isBracketed
      ? [text.slice(1, end), text.slice(end + 1)]
      : [text.slice(0, end), text.slice(end)]
  throw new Error(
    isBracketed
      ? 'Hostname began with left bracket, but no right bracket was found.'
      : 'No colon following hostname could be found.',
  )
}

function parseInteger(text: string, what: string): number {
  if (/^[+-]?\d{1,10}$/.test(text)) return Number(text)
  throw new Error(`Failed to parse ${what} in dynamic voter string.`)
}
