import { type Random, seededRandom } from '../../../src/env/random.ts'
import type { RegistryFixture } from './registry-fixture.ts'

/** Valid and invalid values for request fields. */
const VALUES: readonly unknown[] = [
  ...[null, true, 0, -1, 1.5, 2 ** 31, 1e300, '', ' ', 'AVRO', 'JSON', 'PROTOBUF', 'x', 'ü😀\0'],
  ...[[], {}, [[]], [null], { '': {} }, 'NONE', 'FULL', 'READWRITE', 'latest'],
  ...['"string"', '{"type":"record"}', '{}', '[]', 'null', 'syntax = "proto3";', 'message A {}'],
  ...['{"type":"record","name":"A","fields":[{"name":"a","type":"A"}]}', '{"$ref":"#"}'],
]
const NAMES = [
  ...['schema', 'schemaType', 'references', 'metadata', 'ruleSet', 'id', 'version', 'mode'],
  ...['compatibility', 'alias', 'normalize', 'defaultMetadata', 'overrideRuleSet', 'name'],
  ...['subject', 'tags', 'properties', 'sensitive', 'domainRules', 'kind', 'params', '__proto__'],
]
const ROUTES = [
  ['POST', '/subjects/a'],
  ['POST', '/subjects/a/versions'],
  ['POST', '/subjects/b/versions?normalize=true'],
  ['POST', '/compatibility/subjects/a/versions'],
  ['POST', '/compatibility/subjects/a/versions/latest?verbose=true'],
  ['PUT', '/config/a'],
  ['PUT', '/mode/b'],
] as const
const MAX_DEPTH = 3
const MAX_FIELDS = 5
const CONCURRENCY = 32

/** Sends `count` random bodies, 32 at a time, and returns the problems with the responses. */
export async function tryBodies(registry: RegistryFixture, count: number): Promise<string[]> {
  const seed = 1
  const problems: string[] = []
  let left = count
  const send = async (_: unknown, sender: number) => {
    const bodies = new RandomBodies(seededRandom(seed + sender))
    while (left-- > 0) {
      const problem = await bodies.try(registry)
      if (problem !== undefined) problems.push(`seed ${seed + sender}: ${problem}`)
    }
  }
  await Promise.all(Array.from({ length: CONCURRENCY }, send))
  return problems
}

/** Generates valid, nearly valid and arbitrary bodies. */
class RandomBodies {
  private readonly random: Random

  constructor(random: Random) {
    this.random = random
  }

  /** Sends one body. Returns a problem, or undefined for a success or a 4xx with a message. */
  async try(registry: RegistryFixture): Promise<string | undefined> {
    const [method, path] = this.#pick(ROUTES)
    const body = this.#body()
    const { status, body: response } = await registry.request(method, path, body)
    if (status === 200 || (status >= 400 && status < 500 && response?.message.length > 0)) return
    return `${method} ${path} ${JSON.stringify(body.toString())}: ${status} ${JSON.stringify(response)}`
  }

  #body(): string | Buffer {
    const text = JSON.stringify(this.#object(0))
    const kind = this.random.int(10)
    if (kind === 0) return this.random.bytes(this.random.int(64))
    if (kind === 1) return text.slice(0, this.random.int(text.length))
    if (kind > 3) return text
    const bytes = Buffer.from(text)
    bytes[this.random.int(bytes.length)] = this.random.int(256)
    return bytes
  }

  #object(depth: number): object {
    const fields = Array.from({ length: this.random.int(MAX_FIELDS + 1) }, () => {
      return [this.#pick(NAMES), this.#value(depth)] as const
    })
    const schema = depth === 0 ? [['schema', this.#pick(VALUES)]] : []
    return Object.fromEntries([...schema, ...fields])
  }

  #value(depth: number): unknown {
    const kind = depth < MAX_DEPTH ? this.random.int(4) : 0
    if (kind === 2) return this.#object(depth + 1)
    return kind === 3 ? [this.#object(depth + 1)] : this.#pick(VALUES)
  }

  #pick<T>(values: readonly T[]): T {
    return values[this.random.int(values.length)]!
  }
}
