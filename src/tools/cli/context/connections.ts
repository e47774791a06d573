import { isRetriablePartitionError } from '../../../client/retry.ts'
import type { SocketTransportOptions } from '../../../client/socket-transport.ts'
import { systemNetwork } from '../../../env/net/node-network.ts'
import { systemRandom } from '../../../env/random.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { once } from '../../../protocol/once.ts'
import { isQuorumLost, LOST_QUORUM_TEXT } from '../../admin/quorum.ts'
import { ActiveController } from '../../cluster-client/active-controller.ts'
import { ClusterClient, UnreachableError } from '../../cluster-client/cluster-client.ts'
import { clientSecurity } from '../../cluster-client/login/client-config.ts'
import type { TopicBindings } from '../../record-io/schemas/topic-binding.ts'
import { ALIAS_FILE, bootstrapAddresses } from '../discovery/bootstrap.ts'
import { resolveControlToken } from '../discovery/control-token.ts'
import { DEFAULT_ADDRESS } from '../discovery/default-address.ts'
import { findBrokerByConsole } from '../discovery/local-brokers.ts'
import { projectBindings } from '../discovery/project-bindings.ts'
import { findProject } from '../discovery/project-discovery.ts'
import { chooseTarget, NoBrokerError, type Target } from '../discovery/target.ts'
import type { Environment } from '../parsing/environment.ts'
import { UsageError } from '../parsing/usage.ts'
import type { ConnectionOption, Connections } from './command.ts'
import { type ClientProperties, readClientConfig } from './command-config.ts'
import { ControlClient, type ControlEndpoint, controlUrl, hasControlUrl } from './control-client.ts'
import { ControlRoute } from './control-route.ts'
import { KafkaOperations } from './kafka-operations.ts'
import type { TargetGuard } from './target-guard.ts'

interface ClientOverrides extends Partial<Omit<SocketTransportOptions, 'security'>> {
  /** The security settings to use without `--command-config`. */
  readonly properties?: ClientProperties
  /** Whether the command joins a group. It then connects as an application does, so that a test's waits see it. */
  readonly isGroupMember?: boolean
}

/** Connects on demand to the cluster that the options and the environment specify. */
export class LazyConnections implements Connections {
  #endpoint: ControlEndpoint | undefined
  #route: Promise<ControlRoute> | undefined
  #timedRoute: ControlRoute | undefined
  #kafka: Promise<KafkaOperations> | undefined
  #controller: Promise<ActiveController> | undefined
  private readonly option: (name: ConnectionOption) => string | undefined
  readonly environment: Environment
  private readonly client: ClientOverrides
  private readonly guard: TargetGuard | undefined
  private readonly onCommandConfig: ((properties: ClientProperties) => void) | undefined

  constructor(
    option: (name: ConnectionOption) => string | undefined,
    environment: Environment,
    client: ClientOverrides = {},
    guard?: TargetGuard,
    onCommandConfig?: (properties: ClientProperties) => void,
  ) {
    this.option = option
    this.environment = environment
    this.client = client
    this.guard = guard
    this.onCommandConfig = onCommandConfig
  }

  get api(): ControlClient {
    return new ControlClient(async () => {
      const endpoint = this.#endpoint ?? (await this.#locateApi())
      // A broker at a specified URL may not have recorded its token yet.
      if (!this.#hasControlUrl || endpoint.token !== undefined) this.#endpoint = endpoint
      return endpoint
    })
  }

  /** @throws NoBrokerError, or Error if the command could change another project's broker */
  async #locateApi(): Promise<ControlEndpoint> {
    const { option, environment } = this
    if (option('control') === '') throw new UsageError('--control: the URL is empty')
    if (option('control') || this.#hasControlUrl) {
      const url = controlUrl(option('control'), environment)
      const token = resolveControlToken(option('control-token'), environment)
      return {
        url,
        token: token ?? (await findBrokerByConsole(url, environment))?.state.controlToken,
      }
    }
    const target = await chooseTarget(option('bootstrap'), environment)
    const state = target.broker?.state
    if (!state?.controlUrl) throw noControlApi(target)
    // The API is on the loopback interface, even if the broker listens on another one.
    await this.guard?.checkProject({ ...target, isReached: true })
    const token = option('control-token') ?? state.controlToken
    return { url: state.controlUrl, token, broker: state }
  }

  async target(given: string | undefined): Promise<Target> {
    const target = await chooseTarget(given, this.environment)
    await this.guard?.checkProject(target)
    return target
  }

  async findTestApi(): Promise<ControlClient | undefined> {
    if (this.#usesControlApi) return this.api
    const {
      isForTests,
      controlUrl: url,
      controlToken: token,
    } = (await this.#target()).broker?.state ?? {}
    return isForTests && url ? new ControlClient(async () => ({ url, token })) : undefined
  }

  readonly topicBindings = once(async (): Promise<TopicBindings> => {
    if (this.#usesControlApi) return new Map((await this.#openRoute()).entry.bindings)
    const { bindings = [], project } = (await this.#target()).broker?.state ?? {}
    return bindings.length > 0 || project !== undefined ? new Map(bindings) : projectBindings()
  })

  /** Call this before {@link virtualMs}. */
  async findVirtualTime(): Promise<void> {
    // A command that needs the route reports its failure.
    if (this.#usesControlApi) this.#timedRoute = await this.#openRoute().catch(() => undefined)
  }

  /** The time of a test's virtual clock, if it has one. */
  get virtualMs(): number | undefined {
    return this.#timedRoute?.virtualMs
  }

  #openRoute(): Promise<ControlRoute> {
    this.#route ??= ControlRoute.open(this.api)
    return this.#route
  }

  kafka(): Promise<KafkaOperations> {
    this.#kafka ??= this.#connect()
    return this.#kafka
  }

  /** Connects to the active controller, for addresses that refer to controllers. */
  controller(): Promise<ActiveController> {
    this.#controller ??= this.#target().then(({ addresses, options }) =>
      ActiveController.connect(addresses, options),
    )
    return this.#controller
  }

  async describeLostQuorum(): Promise<string | undefined> {
    const brokers = (await this.#kafka?.catch(() => undefined))?.brokers
    if (brokers === undefined) return undefined
    const clients = brokers.nodeIds.map((id) => brokers.broker(id, { channel: 'quorum' }))
    if (!(await isQuorumLost(clients, brokers.clock))) return undefined
    return `the controller quorum is unavailable: ${LOST_QUORUM_TEXT}; start or reconnect a majority of the controllers`
  }

  /** Returns {@link describeLostQuorum} if an error, or one of its causes, can result from an outage. */
  async explain(error: unknown): Promise<string | undefined> {
    for (let each = error; each instanceof Error; each = each.cause) {
      if (isRetriablePartitionError(each)) return this.describeLostQuorum()
    }
    return undefined
  }

  async close(): Promise<void> {
    const kafka = await this.#kafka?.catch(() => undefined)
    kafka?.brokers.close()
    const controller = await this.#controller?.catch(() => undefined)
    controller?.close()
  }

  /** Whether a control URL is specified, and `--bootstrap` does not replace it. */
  get #hasControlUrl(): boolean {
    const hasBootstrap = this.option('bootstrap') !== undefined
    return !hasBootstrap && hasControlUrl(this.option('control'), this.environment)
  }

  get #usesControlApi(): boolean {
    const usesControlApi = this.#hasControlUrl
    if (!usesControlApi && this.option('control-token') !== undefined) {
      throw new UsageError(
        '--control-token requires --control or SAMSA_CONTROL_URL, and cannot be used with --bootstrap',
      )
    }
    return usesControlApi
  }

  async #connect(): Promise<KafkaOperations> {
    const { text, addresses, options } = await this.#target()
    try {
      const brokers = await ClusterClient.connect(addresses, options)
      return new KafkaOperations(brokers, options.clock)
    } catch (error) {
      const hint = unreachableHint(text, this.option('bootstrap') !== undefined)
      if (!(error instanceof UnreachableError) || hint === undefined) throw error
      throw new UnreachableError(`${error.message}; ${hint}`, { cause: error })
    }
  }

  /** Reads `--command-config` once, because it can be a pipe. */
  readonly commandConfig = once((): ClientProperties | undefined => {
    const file = this.option('command-config')
    return file === undefined ? undefined : readClientConfig(file)
  })

  readonly #target = once(() => this.#resolveTarget())

  /** Resolves the bootstrap addresses and security settings. */
  async #resolveTarget() {
    const config = this.commandConfig()
    const { properties: given, isGroupMember, ...overrides } = this.client
    const properties = config ?? given
    if (config !== undefined) this.onCommandConfig?.(config)
    const route = this.#usesControlApi ? await this.#openRoute() : undefined
    // The route has no login, so it would bypass the ACLs of a specified user.
    const usesRoute = route?.entry.hasAllBrokers && !isGroupMember && config === undefined
    const specified = route
      ? route.entry[usesRoute ? 'routedServers' : 'bootstrapServers']
      : (this.option('bootstrap') ?? properties?.get('bootstrap.servers'))
    const { bootstrap: text, broker, isReached } = await this.target(specified)
    const addresses = bootstrapAddresses(text)
    const { clock = systemClock, random = systemRandom } = overrides
    const login = usesRoute ? undefined : (properties ?? this.#localLogin(broker))
    const security =
      login && (await clientSecurity(login, { clock, random, variables: this.environment }))
    const options = {
      network: systemNetwork,
      clock,
      random,
      clientId: 'samsa',
      security,
      ...overrides,
      ...(usesRoute && { network: route }),
    }
    return { text, addresses, options, broker: isReached ? broker : undefined }
  }

  /** Reads the client settings of this user's local broker, if it runs with `--tls` or `--user`. */
  #localLogin(broker: Target['broker']): ClientProperties | undefined {
    if (!broker?.state.logins) return undefined
    this.guard?.checkLogin(broker.state)
    return readClientConfig(broker.state.logins[0]!.properties)
  }
}

function noControlApi({ bootstrap, broker, isExplicit }: Target): NoBrokerError {
  if (broker !== undefined) {
    return new NoBrokerError(
      `the broker at ${bootstrap} has no control API, as after a start with --no-console or --processes, or by an earlier release`,
    )
  }
  const start = isExplicit ? '' : `start one with samsa ${findProject() ? 'up' : 'start'}, or `
  return new NoBrokerError(
    `no local samsa broker found at ${bootstrap}; ${start}specify its console's port with --control URL|PORT or SAMSA_CONTROL_URL`,
  )
}

/**
 * Suggests a fix for an unreachable bootstrap address.
 * @param isGiven whether an option has specified it, which need not be `--bootstrap`
 */
export function unreachableHint(bootstrap: string, isGiven: boolean): string | undefined {
  if (!isGiven && findProject() !== undefined) {
    return "start this project's broker with samsa up, or specify one with --bootstrap HOST:PORT"
  }
  if (bootstrap === DEFAULT_ADDRESS) {
    if (isGiven) return 'start a broker with samsa start'
    return 'start a broker with samsa start, or specify one with --bootstrap HOST:PORT'
  }
  return /^[a-z][\w-]*$/i.test(bootstrap) ? `no such alias in ${ALIAS_FILE}` : undefined
}
