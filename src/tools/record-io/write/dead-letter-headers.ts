// The headers with which frameworks record the origin of a dead letter. The console's page also uses this file.

export interface Header {
  readonly key: string
  readonly value: Uint8Array | null
}

/** The place from which a dead letter was consumed. */
export interface Origin {
  readonly topic: string
  readonly partition: number | undefined
  readonly offset: number | undefined
  /** Set only for the dead letter of a share group, which by default has no copy of the record. */
  readonly shareOffset: number | undefined
}

/** Spring Kafka's DeadLetterPublishingRecoverer, its retry topics, and Spring Cloud Stream. */
const SPRING_PREFIXES = ['kafka_dlt-original-', 'kafka_original-', 'x-original-']
const SHARE_PREFIX = '__dlq.errors.'
/** Kafka Connect, Kafka Streams (KIP-1034) and share groups write their numbers as text. */
const KAFKA_PREFIXES = ['__connect.errors.', '__streams.errors.', SHARE_PREFIX]
const TOPIC_HEADERS = [...SPRING_PREFIXES, ...KAFKA_PREFIXES].map((prefix) => `${prefix}topic`)
/** An application's own header, such as `original-topic` or `dlq.originalTopic`. Those of frameworks take precedence. */
const OWN_TOPIC_HEADER = /original[-_.]?topic$/i
/** The delivery attempts that Spring's retry topics have used. */
export const ATTEMPTS_HEADER = 'retry_topic-attempts'
const TOPIC_NAME = /^[\w.-]{1,249}$/
const DECIMAL = /^-?\d+$/

/** The possible lengths in bytes of the headers that hold a big-endian signed integer. */
const INTEGER_LENGTHS = new Map<string, readonly number[]>([
  ...SPRING_PREFIXES.flatMap((prefix): [string, number[]][] => [
    [`${prefix}partition`, [4]],
    [`${prefix}offset`, [8]],
    [`${prefix}timestamp`, [8]],
  ]),
  // Early versions wrote one byte.
  [ATTEMPTS_HEADER, [1, 4]],
  // BigInteger.toByteArray() needs six bytes for a time between 1987 and 6429.
  ['retry_topic-original-timestamp', [6]],
  ['retry_topic-backoff-timestamp', [6]],
])

const decoder = new TextDecoder()
const textOf = ({ value }: Header): string => (value === null ? '' : decoder.decode(value))

/** Decodes a header that is known to hold a binary integer. */
export function binaryInteger(header: Header): bigint | undefined {
  const { key, value } = header
  if (value === null || !INTEGER_LENGTHS.get(key)?.includes(value.length)) return undefined
  // Applications in other languages use Spring's names with decimal text.
  if (DECIMAL.test(textOf(header))) return undefined
  let unsigned = 0n
  for (const byte of value) unsigned = (unsigned << 8n) | BigInt(byte)
  return BigInt.asIntN(8 * value.length, unsigned)
}

/** Returns the origin of the latest failure, because each failure can append its own headers. */
export function originOf(headers: readonly Header[]): Origin | undefined {
  const newestFirst = [...headers].reverse()
  const header =
    newestFirst.find(({ key }) => TOPIC_HEADERS.includes(key)) ??
    newestFirst.find(({ key }) => OWN_TOPIC_HEADER.test(key))
  if (header === undefined) return undefined
  const topic = textOf(header)
  if (!TOPIC_NAME.test(topic)) return undefined
  const prefix = header.key.slice(0, -'topic'.length).toLowerCase()
  const field = (name: string): number | undefined => {
    const found = newestFirst.find(({ key }) => key.toLowerCase() === prefix + name)
    return found && numberOf(found)
  }
  const offset = field('offset')
  const shareOffset = prefix === SHARE_PREFIX ? offset : undefined
  return { topic, partition: field('partition'), offset, shareOffset }
}

function numberOf(header: Header): number | undefined {
  const text = binaryInteger(header)?.toString() ?? textOf(header)
  return DECIMAL.test(text) ? Number(text) : undefined
}
