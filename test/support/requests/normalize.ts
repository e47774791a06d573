const ZERO_UUID = 'AAAAAAAAAAAAAAAAAAAAAA'
const UUID_FIELDS = new Set(['topicId', 'clusterId', 'directoryId', 'incarnationId'])
const KAFKA_UUID = /(?<![A-Za-z0-9_-])[A-Za-z0-9_-]{22}(?![A-Za-z0-9_-])/g
const WHOLE_KAFKA_UUID = /^[A-Za-z0-9_-]{22}$/
const RFC_UUID = /[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g
/** The range of valid timestamps in an error message, which depends on the current time. */
const TIME_RANGE = /\[-?\d{13,}, \d{13,}\]/g
/** Kafka's cluster authorization error, which includes a dump of its internal request object. */
const REFUSED_REQUEST = /^Request .* needs (\w+) permission\.$/
/**
 * The throttle time varies. The other fields exist only in versions that Apache Kafka 4.4 does not
 * support.
 */
const IGNORED_FIELDS = new Set(['throttleTimeMs', 'isDefault', 'oldStyleOffsets'])
const PLACEHOLDERS: Record<string, string> = {
  port: '<port>',
  logAppendTimeMs: '<time>',
  sessionId: '<session>',
  finalizedFeaturesEpoch: '<epoch>',
  transactionStartTimeMs: '<time>',
  issueTimestampMs: '<time>',
  issueTimestamp: '<time>',
  expiryTimestampMs: '<time>',
  expiryTimestamp: '<time>',
  maxTimestampMs: '<time>',
  maxTimestamp: '<time>',
  totalBytes: '<bytes>',
  usableBytes: '<bytes>',
  logDir: '<path>',
}

/**
 * Returns whether a timestamp is from the broker's clock. The scripts' fixed timestamps are outside this
 * range.
 */
const isBrokerTime = (ms: number): boolean => ms > 1_750_000_000_000 && ms < 4_000_000_000_000
const BASE_OFFSET_AND_LENGTH = 12
const CONTROL_MASK = 0x20

/** Byte positions in a record batch header. */
const Batch = { length: 8, crc: 17, attributes: 21, baseTimestamp: 27, producerId: 43, end: 61 }

/**
 * Makes the responses of two brokers comparable by replacing broker-specific values (ids, times, ports and
 * paths) with placeholders. Each id has its own placeholder, so a response with the wrong id still
 * differs.
 */
export class Normalizer {
  readonly #placeholders = new Map<string, string>()

  /** @param unordered sorts every array, for responses that are in hash table order */
  normalize(value: unknown, unordered = false): unknown {
    return this.#rewrite(unordered ? this.#sorted(value) : value, '')
  }

  /** Assigns an id its placeholder in advance, for responses whose order depends on the ids. */
  registerId(id: string): void {
    this.#placeholder('uuid', id)
  }

  #rewrite(value: unknown, field: string): unknown {
    if (Buffer.isBuffer(value) && field === 'hmac') return `<hmac of ${value.length} bytes>`
    if (Buffer.isBuffer(value)) return field === 'records' ? this.#records(value) : hex(value)
    if (Array.isArray(value)) return value.map((item) => this.#rewrite(item, field))
    if (typeof value === 'bigint') return this.#bigint(value, field)
    if (typeof value === 'string') return this.#text(value, field)
    if (typeof value === 'number') return this.#number(value, field)
    if (typeof value !== 'object' || value === null) return value
    const out: Record<string, unknown> = {}
    for (const [name, item] of Object.entries(value)) {
      if (!IGNORED_FIELDS.has(name)) out[name] = this.#rewrite(item, name)
    }
    return out
  }

  #text(value: string, field: string): string {
    if (field === 'logDir') return '<path>'
    // The two brokers word their config documentation differently.
    if (field === 'documentation') return value === '' ? value : '<text>'
    if (UUID_FIELDS.has(field))
      return value === ZERO_UUID ? value : this.#placeholder('uuid', value)
    if (field === 'tokenId' && WHOLE_KAFKA_UUID.test(value))
      return this.#placeholder('token', value)
    if (field === 'memberId' && WHOLE_KAFKA_UUID.test(value))
      return this.#placeholder('member', value)
    return value
      .replace(TIME_RANGE, '[<time>, <time>]')
      .replace(REFUSED_REQUEST, 'Request <request> needs $1 permission.')
      .replace(RFC_UUID, (uuid) => this.#placeholder('uuid', uuid))
      .replace(KAFKA_UUID, (uuid) => this.#placeholders.get(uuid) ?? uuid)
  }

  #number(value: number, field: string): unknown {
    if (value <= 0) return value
    if (field === 'producerId') return this.#placeholder('producer', String(value))
    if (field === 'lastTimestamp' && isBrokerTime(value)) return '<time>'
    return PLACEHOLDERS[field] ?? value
  }

  #bigint(value: bigint, field: string): string {
    return field === 'timestamp' && isBrokerTime(Number(value)) ? '<time>' : `${value}n`
  }

  /**
   * Encodes batches as hex. A producer id becomes a placeholder before its batch, and marker timestamps
   * are zeroed.
   */
  #records(value: Buffer): string {
    const parts: string[] = []
    let plainFrom = 0
    let at = 0
    while (at + Batch.end <= value.length) {
      const end = at + BASE_OFFSET_AND_LENGTH + value.readInt32BE(at + Batch.length)
      if (end <= at || end > value.length) break
      if (value.readBigInt64BE(at + Batch.producerId) >= 0n) {
        parts.push(hex(value.subarray(plainFrom, at)))
        parts.push(this.#batch(Buffer.from(value.subarray(at, end))))
        plainFrom = end
      }
      at = end
    }
    return [...parts, hex(value.subarray(plainFrom))].filter((part) => part !== '').join(' ')
  }

  #batch(copy: Buffer): string {
    const producerId = Number(copy.readBigInt64BE(Batch.producerId))
    const control = (copy.readInt16BE(Batch.attributes) & CONTROL_MASK) !== 0
    copy.fill(0, Batch.crc, Batch.crc + 4)
    copy.fill(0, Batch.producerId, Batch.producerId + 8)
    if (control) copy.fill(0, Batch.baseTimestamp, Batch.baseTimestamp + 16)
    return `${this.#number(producerId, 'producerId')}:${hex(copy)}`
  }

  #sorted(value: unknown): unknown {
    if (Buffer.isBuffer(value) || typeof value !== 'object' || value === null) return value
    if (!Array.isArray(value)) {
      const entries = Object.entries(value).map(([name, item]) => [name, this.#sorted(item)])
      return Object.fromEntries(entries)
    }
    const items = value.map((item) => this.#sorted(item))
    return items
      .map((item) => ({ item, key: this.#sortKey(item) }))
      .sort((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
      .map(({ item }) => item)
  }

  // Ids differ from one broker to the next, so they must not decide the order.
  #sortKey(item: unknown): string {
    return JSON.stringify(item, (name, value) => {
      if (typeof value === 'bigint') return `${value}n`
      if (typeof value !== 'string') return value
      if (UUID_FIELDS.has(name)) return this.#placeholders.get(value) ?? ''
      return name === 'memberId' && WHOLE_KAFKA_UUID.test(value) ? '' : value
    }).replace(RFC_UUID, '')
  }

  #placeholder(kind: string, value: string): string {
    const known = this.#placeholders.get(value)
    if (known) return known
    const placeholder = `<${kind} ${this.#placeholders.size + 1}>`
    this.#placeholders.set(value, placeholder)
    return placeholder
  }
}

const hex = (bytes: Buffer): string => bytes.toString('hex')
