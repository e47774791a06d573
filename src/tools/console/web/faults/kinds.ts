import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import { parseFraction, parseInteger, parseMilliseconds } from '../../../../util/input-values.ts'

/** An input of the fault form. */
export interface FaultField {
  readonly label: string
  /** Converts the text of a numeric field. */
  readonly parse?: (label: string, text: string) => number
  readonly help?: string
  readonly placeholder?: string
  /** Allowed values. Any value is allowed if omitted. */
  readonly choices?: readonly string[]
  /** Suggested values. Other input is also accepted. */
  readonly suggestions?: readonly string[]
  readonly initial?: string
}

const API_NAMES = Object.keys(ApiKey)
const ERROR_NAMES = Object.keys(ErrorCode).filter((name) => name !== 'NONE')
const NAME = 'A name or a /regular expression/.'

const parseCount = (label: string, text: string): number => parseInteger(label, text, { min: 1 })

/** Fields by their control API names. */
export const FIELDS = {
  api: {
    label: 'API',
    suggestions: ['*', ...API_NAMES],
    initial: 'Produce',
    help: '* matches every API.',
  },
  error: { label: 'Error', suggestions: ERROR_NAMES, initial: 'NOT_LEADER_OR_FOLLOWER' },
  when: {
    label: 'When',
    choices: ['before', 'after'],
    help: 'Before the request is processed, or afterwards, so that only the response is lost.',
  },
  ms: { label: 'Duration (ms)', parse: parseMilliseconds, initial: '500' },
  max: {
    label: 'Maximum version',
    parse: (label, text) => parseInteger(label, text, { min: -1 }),
    initial: '-1',
    help: '-1 disables the API.',
  },
  release: { label: 'Apache Kafka release', initial: '2.8' },
  problem: { label: 'Problem', choices: ['expired', 'foreign', 'otherHost'] },
  operation: { label: 'Operation', choices: ['write', 'read', 'sync'] },
  path: { label: 'Files', placeholder: 'all', help: 'A substring of the file path.' },
  clientId: { label: 'Client ID', placeholder: 'any', help: NAME },
  topic: { label: 'Topic', placeholder: 'any', help: NAME },
  partition: { label: 'Partition', parse: parseInteger, placeholder: 'any' },
  group: { label: 'Group', placeholder: 'any' },
  transactionalId: { label: 'Transactional ID', placeholder: 'any' },
  broker: { label: 'Broker', parse: parseInteger, placeholder: 'all' },
  times: { label: 'Times to fire', parse: parseCount, placeholder: 'until stopped', initial: '1' },
  onCall: { label: 'Only on the nth request', parse: parseCount, placeholder: 'every request' },
  probability: {
    label: 'Probability',
    parse: parseFraction,
    placeholder: '1',
    help: 'From 0 to 1.',
  },
} satisfies Readonly<Record<string, FaultField>>
export type FieldName = keyof typeof FIELDS

export interface FaultKindView {
  readonly title: string
  readonly effect: string
  readonly fields: readonly FieldName[]
  /** Whether the fault accepts request selectors. */
  readonly selects?: boolean
  /** Whether the fault accepts triggers, which control how often it fires. */
  readonly triggers?: boolean
}

export const SELECTORS: readonly FieldName[] = [
  'clientId',
  'topic',
  'partition',
  'group',
  'transactionalId',
  'broker',
]
export const TRIGGERS: readonly FieldName[] = ['times', 'onCall', 'probability']

/** Fault kinds by their control API names. */
export const KINDS = {
  error: {
    title: 'Return an error',
    effect: 'The broker responds with this error code.',
    fields: ['api', 'error', 'when'],
    selects: true,
    triggers: true,
  },
  delay: {
    title: 'Delay the response',
    effect: 'The response is delayed. Later requests on the same connection also wait.',
    fields: ['api', 'ms'],
    selects: true,
    triggers: true,
  },
  disconnect: {
    title: 'Close the connection',
    effect: 'The broker closes the connection instead of responding.',
    fields: ['api', 'when'],
    selects: true,
    triggers: true,
  },
  drop: {
    title: 'Drop the request',
    effect: 'The broker does not respond until the client times out or you stop the fault.',
    fields: ['api'],
    selects: true,
    triggers: true,
  },
  throttle: {
    title: 'Throttle',
    effect: 'The response has this throttle time, as if the client had exceeded a quota.',
    fields: ['api', 'ms'],
    selects: true,
    triggers: true,
  },
  blackhole: {
    title: 'Ignore a client',
    effect: 'The broker neither processes nor responds to requests from these clients.',
    fields: [],
    selects: true,
    triggers: true,
  },
  corrupt: {
    title: 'Corrupt records',
    effect: 'Fetched record batches fail the CRC check.',
    fields: [],
    selects: true,
    triggers: true,
  },
  hold: {
    title: 'Hold back records',
    effect: 'Consumers receive no records of the selected partitions until you stop the fault.',
    fields: [],
    selects: true,
  },
  breakpoint: {
    title: 'Pause at a request',
    effect: 'The request waits before or after it is applied, until you stop the fault.',
    fields: ['api', 'when'],
    selects: true,
    triggers: true,
  },
  capVersions: {
    title: 'Limit API versions',
    effect:
      'The broker does not advertise later versions of the API. Takes effect when a client connects.',
    fields: ['api', 'max'],
  },
  asVersion: {
    title: 'Emulate an older Kafka release',
    effect:
      'The broker advertises the API versions of that release. Takes effect when a client connects.',
    fields: ['release'],
  },
  down: {
    title: 'Broker down',
    effect: 'Each selected broker closes its connections, and refuses new ones.',
    fields: ['broker'],
  },
  diskFull: {
    title: 'Disk full',
    effect: 'Writes fail on each selected broker. It then needs a restart, as Apache Kafka does.',
    fields: ['broker', 'path'],
    triggers: true,
  },
  ioError: {
    title: 'Disk I/O error',
    effect: 'Reads, writes or syncs fail on each selected broker. It then needs a restart.',
    fields: ['broker', 'operation', 'path'],
    triggers: true,
  },
  certificate: {
    title: 'Invalid certificate',
    effect: 'TLS clients receive a certificate that they should reject.',
    fields: ['problem'],
    triggers: true,
  },
  fenceBroker: {
    title: 'Fence the broker',
    effect:
      'The controller fences each selected broker, which leads no partitions until you stop the fault.',
    fields: ['broker'],
  },
} satisfies Readonly<Record<string, FaultKindView>>
export type KindName = keyof typeof KINDS

export const fieldsOf = (kind: KindName): readonly FieldName[] => {
  const { fields, selects, triggers }: FaultKindView = KINDS[kind]
  return [...fields, ...(selects ? SELECTORS : []), ...(triggers ? TRIGGERS : [])]
}

/** A fault as returned by the control API. */
export interface Fault {
  readonly id: number
  readonly spec: Readonly<Record<string, unknown>> & { readonly kind: KindName }
  readonly calls: number
  readonly hits: number
  readonly isActive: boolean
}
