import { inspect } from 'node:util'
import { apis } from '../../../src/protocol/apis.ts'
import { type RequestOutcome, type SendOptions, WireClient } from '../wire-client.ts'
import { comparedToFirst } from './changes.ts'
import { type ParsedLabel, parseLabel } from './expected-errors.ts'
import { Normalizer } from './normalize.ts'
import { passwordOf } from './secured.ts'

/** One exchange of a script, normalized so that it is equal for brokers that behave the same. */
export interface Exchange extends ParsedLabel {
  readonly response: unknown
  readonly deviation?: string
}

export interface RequestOptions extends SendOptions {
  /** Whether the arrays of the response have no specified order. */
  readonly unordered?: boolean
  /** The name of the connection to use. Each name and user has its own connection. */
  readonly on?: string
  /** The user from `secured.ts` who sends the request (default: the script's `defaultUser`). */
  readonly as?: string
  /**
   * The id of the entry in docs/deviations.md that explains why the responses differ. Record samsa's
   * expected response with test/oracle/record-deviations.ts.
   */
  readonly deviation?: string
  /** Repeats the request until the response satisfies this, for state that a broker updates asynchronously. */
  readonly until?: (body: Body) => boolean
}

// biome-ignore lint/suspicious/noExplicitAny: scripts pick fields of any message
export type Body = Record<string, any>

const SETTLE_TIMEOUT_MS = 15_000
const SETTLE_PAUSE_MS = 50

/** Sends a script's requests to one broker and reports the responses. */
export class Session {
  /** The label of the last reported exchange. */
  lastLabel = 'start of script'
  /** The ids of the topics that `createTopic` has created, by name. */
  readonly topicIds = new Map<string, string>()
  readonly #connections = new Map<string, WireClient>()
  readonly #normalizer = new Normalizer()
  private readonly host: string
  private readonly port: number
  private readonly onExchange: (exchange: Exchange) => void
  /** The default user to authenticate as. Without one, connections do not authenticate. */
  private readonly defaultUser: string | undefined

  constructor(
    host: string,
    port: number,
    onExchange: (exchange: Exchange) => void,
    defaultUser?: string,
  ) {
    this.host = host
    this.port = port
    this.onExchange = onExchange
    this.defaultUser = defaultUser
  }

  connection(name = 'main', user = this.defaultUser): WireClient {
    const key = user === undefined ? name : `${name} of ${user}`
    let client = this.#connections.get(key)
    if (!client) {
      const login = user === undefined ? undefined : { user, password: passwordOf(user) }
      client = new WireClient(this.host, this.port, login)
      this.#connections.set(key, client)
    }
    return client
  }

  /** The broker's address. */
  get address(): { readonly host: string; readonly port: number } {
    return { host: this.host, port: this.port }
  }

  /**
   * Sends a request, records the response, and returns its body (empty if there was none).
   *
   * @param label the step's name, and its expected errors as `expected-errors.ts` describes
   */
  async request(
    label: string,
    apiKey: number,
    version: number,
    body: object,
    options: RequestOptions = {},
  ): Promise<Body> {
    const result = await this.#sendUntil(apiKey, version, body, options)
    return this.record(`${label}: ${apis.get(apiKey)?.name} v${version}`, result, options)
  }

  /** Like {@link request}, but records nothing. Use it for setup. */
  async requestUnrecorded(
    apiKey: number,
    version: number,
    body: object,
    options: RequestOptions = {},
  ): Promise<Body> {
    const result = await this.#sendUntil(apiKey, version, body, options)
    if (result.kind !== 'response') throw new Error(`${apis.get(apiKey)?.name}: ${result.kind}`)
    return result.body
  }

  /**
   * Sends a request as each user and records one exchange: the first user's response, and the differences for
   * the users who got another.
   */
  async requestAs(
    users: readonly string[],
    label: string,
    apiKey: number,
    version: number,
    bodyFor: (user: string) => object | Promise<object>,
    options: RequestOptions = {},
  ): Promise<void> {
    const responses: [string, unknown][] = []
    for (const as of users) {
      const result = await this.#sendUntil(apiKey, version, await bodyFor(as), { ...options, as })
      responses.push([as, this.#normalize(result, options)])
    }
    this.#report(
      `${label}: ${apis.get(apiKey)?.name} v${version}`,
      comparedToFirst(responses),
      options,
    )
  }

  record(label: string, result: RequestOutcome, options: RequestOptions = {}): Body {
    this.#report(label, this.#normalize(result, options), options)
    return result.kind === 'response' ? result.body : {}
  }

  /** Assigns an id its placeholder now, so that it does not depend on the order within a response. */
  registerId(id: string): void {
    this.#normalizer.registerId(id)
  }

  close(): void {
    for (const client of this.#connections.values()) client.close()
  }

  #normalize(result: RequestOutcome, { unordered }: RequestOptions): unknown {
    if (result.kind !== 'response') return `<${result.kind}>`
    return this.#normalizer.normalize(result.body, unordered)
  }

  #report(label: string, response: unknown, { deviation }: RequestOptions): void {
    const step = parseLabel(label)
    this.lastLabel = step.label
    this.onExchange({ ...step, response, ...(deviation && { deviation }) })
  }

  async #sendUntil(
    apiKey: number,
    version: number,
    body: object,
    options: RequestOptions,
  ): Promise<RequestOutcome> {
    const deadline = Date.now() + SETTLE_TIMEOUT_MS
    for (;;) {
      const client = this.connection(options.on, options.as)
      const result = await client.send(apiKey, version, body, options)
      const settled = result.kind !== 'response' || !options.until || options.until(result.body)
      if (settled) return result
      if (Date.now() > deadline) {
        const request = `${apis.get(apiKey)?.name} v${version}`
        throw new Error(
          `Timed out repeating ${request} after "${this.lastLabel}": ${inspect(result.body, { depth: 6 })}`,
        )
      }
      await new Promise((resolve) => setTimeout(resolve, SETTLE_PAUSE_MS))
    }
  }
}
