import { pause, systemClock } from '../../../env/time/clock.ts'
import { UnreachableError } from '../../cluster-client/cluster-client.ts'
import { LazyConnections } from '../context/connections.ts'
import { integerProperty } from './client-properties.ts'
import { ToolError } from './options.ts'
import type { ToolCall } from './tool.ts'

/** The default of `default.api.timeout.ms`. */
const CONNECT_TIMEOUT_MS = 60_000
const RETRY_MS = 100
/** Delay before the tool reports that it is still retrying. */
const RETRY_NOTICE_MS = 3000

/** Opens the first connection. @throws UnreachableError */
type Open = (brokers: LazyConnections) => Promise<unknown>

/** The connections of one run of a tool. */
export class ToolConnections {
  #main: Promise<LazyConnections> | undefined
  #isClosed = false
  private readonly call: Pick<ToolCall, 'options' | 'properties' | 'environment' | 'printStderr'>
  private readonly clientId: string

  /** @param clientId the default of `client.id` */
  constructor(
    call: Pick<ToolCall, 'options' | 'properties' | 'environment' | 'printStderr'>,
    clientId: string,
  ) {
    this.call = call
    this.clientId = clientId
  }

  readonly kafka: ToolCall['kafka'] = async (timeoutMs) => {
    this.#main ??= this.#open((brokers) => brokers.kafka(), timeoutMs)
    return (await this.#main).kafka()
  }

  readonly client: ToolCall['client'] = async () => {
    if (!this.call.options.has('bootstrap-controller')) return (await this.kafka()).brokers.client
    this.#main ??= this.#open((brokers) => brokers.controller())
    return (await this.#main).controller()
  }

  /** See {@link LazyConnections.explain}. */
  async explain(error: unknown): Promise<string | undefined> {
    return (await this.#main?.catch(() => undefined))?.explain(error)
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await (await this.#main?.catch(() => undefined))?.close()
  }

  #open(open: Open, timeoutMs?: number): Promise<LazyConnections> {
    const { properties } = this.call
    const apiTimeoutMs = integerProperty(properties, 'default.api.timeout.ms', CONNECT_TIMEOUT_MS)
    return this.#connect(open, timeoutMs ?? apiTimeoutMs)
  }

  /** Retries while the cluster is unreachable, because the tool may start before the broker. */
  async #connect(open: Open, timeoutMs: number): Promise<LazyConnections> {
    const startMs = systemClock.monotonicMs()
    const deadlineMs = startMs + timeoutMs
    let hasReported = false
    for (;;) {
      const brokers = this.#create()
      try {
        await open(brokers)
        return brokers
      } catch (error) {
        const nowMs = systemClock.monotonicMs()
        const mayRetry = error instanceof UnreachableError && nowMs < deadlineMs && !this.#isClosed
        if (!mayRetry) throw error
        if (!hasReported && nowMs - startMs >= RETRY_NOTICE_MS) {
          hasReported = true
          const seconds = Math.round((deadlineMs - nowMs) / 1000)
          this.call.printStderr(`${error.message}; retrying for ${seconds} s`)
        }
      }
      await pause(systemClock, RETRY_MS)
    }
  }

  #create(): LazyConnections {
    const { options, properties, environment } = this.call
    options.requireWithout('bootstrap-server', ['bootstrap-controller'])
    const bootstrap = options.value('bootstrap-server') ?? options.value('bootstrap-controller')
    if (!bootstrap?.trim()) throw new ToolError('--bootstrap-server must be specified')
    // Without security settings, the tool authenticates to this user's local broker automatically.
    const isConfigured = options.has('command-config') || properties.has('security.protocol')
    return new LazyConnections(
      (name) => (name === 'bootstrap' ? bootstrap : undefined),
      environment,
      {
        clientId: properties.get('client.id')?.trim() || this.clientId,
        reconnectBackoffMs: integerProperty(properties, 'reconnect.backoff.ms', 50),
        reconnectBackoffMaxMs: integerProperty(properties, 'reconnect.backoff.max.ms', 1000),
        ...(isConfigured && { properties }),
      },
    )
  }
}
