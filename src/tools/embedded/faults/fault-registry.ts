import type { Logger } from '../../../env/logger.ts'
import type { HttpRequest, HttpResponse } from '../../../env/net/http.ts'
import type { Clock } from '../../../env/time/clock.ts'
import type { Handler, HandlerResponse, RequestContext } from '../../../network/handler.ts'
import type { Exchange, Proceed, RequestInterceptor } from '../../../network/interceptor.ts'
import { ApiKey } from '../../../protocol/api-keys.ts'
import type { Versions } from '../../../protocol/codec/index.ts'
import { ErrorCode, type ErrorName, KafkaError } from '../../../protocol/errors.ts'
import type { NameSelector } from '../../../protocol/name-matcher.ts'
import { isPromise } from '../../../util/is-promise.ts'
import { isBrokerClientId } from '../../capture/inter-broker.ts'
import type { PendingWaits } from '../checks/pending-waits.ts'
import type { UsageChecks } from '../checks/usage-checks.ts'
import { ActiveFault, describeFault } from './active-fault.ts'
import { checkFaultSpec, kindRules } from './check-spec.ts'
import { AROUND, applyFault } from './fault-handlers.ts'
import type {
  ApiSelector,
  CertificateProblem,
  DiskOperation,
  FaultAction,
  FaultMoment,
  FaultOptions,
  FaultSelectors,
  FaultSpec,
  FaultTriggers,
} from './fault-spec.ts'
import type { EvictedMembers, Fault, Faults, LockedRecords, RedeliveredRecords } from './faults.ts'
import { type ControlledFetch, FetchControls } from './fetch-controls.ts'
import { applyFetchFault } from './fetch-faults.ts'
import type { GroupFaults } from './group-faults.ts'
import { HttpFaults } from './http-faults.ts'
import { type PeriodicRequest, PeriodicRequests, selectsRepetition } from './periodic-requests.ts'
import { type BrokerKnowledge, FETCHES, type Match, RequestMatcher } from './request-matcher.ts'
import { cappedVersions, cappingOf, type VersionCapping } from './version-capping.ts'

/**
 * The effects of faults other than on requests. Each applies to the broker with the given node id, or to all
 * brokers if it is undefined.
 */
export interface FaultyBrokers extends BrokerKnowledge {
  /** Returns the ids of the brokers that a fault can affect. */
  nodeIds?(): readonly number[]
  /** Closes the listeners and all connections. */
  closePorts(broker: number | undefined): Promise<void>
  /** Reopens the listeners on the same ports, except on brokers that must stay down. */
  openPorts(isDown: (broker: number) => boolean): Promise<void>
  setFenced(isFenced: boolean, broker: number | undefined): Promise<void>
  fenceProducer(transactionalId: string): Promise<{ producerId: number; producerEpoch: number }>
  /** @returns the number of expired locks */
  expireLocks(groupId: string, records: LockedRecords): Promise<number>
  /** Makes the disk consult the fault before each operation. @returns a function that removes the fault */
  failDisk(spec: FaultSpec, fire: () => boolean): () => void
  /**
   * Presents a bad certificate to new connections when the fault fires.
   * @returns a function that removes the fault
   */
  overrideCertificate(problem: CertificateProblem, fire: () => boolean): Promise<() => void>
}

export interface FaultRegistryOptions {
  readonly brokers: FaultyBrokers
  readonly groups: Pick<GroupFaults, 'rebalance' | 'evict' | 'redeliver'>
  /** Reports one-time faults that affect nothing. */
  readonly checks?: UsageChecks
  readonly logger: Logger
  /** The pacing clock. */
  readonly clock: Clock
  readonly waits: PendingWaits
  /** Called when a fault fires on a request. */
  readonly onFire: (request: RequestContext | HttpRequest, fault: Fault) => void
  /** Describes recent requests, for error messages. */
  readonly recentRequests: () => string
  /** A release whose API versions the broker offers permanently. It is not listed as a fault. */
  readonly asVersion?: string | undefined
}

const STOPPED_MAX = 100

const IDLE_ADVICE = {
  end: '. Check its selectors. If this is intended, stop it before the test ends',
  reset:
    ', and a reset removed it. Add it after the reset, in the test that needs it, or check its selectors. If this is intended, stop it before the reset',
}

interface RequestFault {
  readonly fault: ActiveFault
  readonly matcher: RequestMatcher
}

type MomentOption = { readonly when?: FaultMoment }
type DiskOptions = FaultTriggers & Pick<FaultOptions, 'until'> & { readonly path?: NameSelector }

/** Holds the faults of a broker or cluster and applies them to requests. */
export class FaultRegistry implements Faults, RequestInterceptor {
  readonly #options: FaultRegistryOptions
  /** Faults that have not been stopped, including exhausted ones that still have effects to undo. */
  readonly #faults = new Set<ActiveFault>()
  /** The most recently stopped faults, so that their hit counts can still be read. */
  readonly #stopped: ActiveFault[] = []
  #requestFaults: readonly RequestFault[] = []
  /** The id of the last fault before the latest reset. */
  #checkedId = 0
  readonly fetches = new FetchControls()
  readonly #http: HttpFaults
  readonly #periodic: PeriodicRequests
  readonly #cappings = new Map<ActiveFault | undefined, VersionCapping>()
  #lastId = 0

  /** @throws TypeError for an unknown release */
  constructor(options: FaultRegistryOptions) {
    this.#options = options
    this.#http = new HttpFaults(options.onFire)
    this.#periodic = new PeriodicRequests(options.brokers.topicNames)
    const { asVersion: release } = options
    if (release === undefined) return
    this.#cappings.set(undefined, cappingOf(checkFaultSpec({ kind: 'asVersion', release }))!)
  }

  get active(): readonly Fault[] {
    return [...this.#faults].filter(({ isActive }) => isActive)
  }

  /** Id of the latest fault; 0 before the first. */
  get lastId(): number {
    return this.#lastId
  }

  /** Stops the faults with a higher id, and drops the requests that they hold. */
  async discardAfter(id: number): Promise<void> {
    for (const fault of this.#faults) if (fault.id > id) fault.release('closed')
    await this.#stopAll((fault) => fault.id > id)
  }

  get(id: number): Fault | undefined {
    return [...this.#faults, ...this.#stopped].find((fault) => fault.id === id)
  }

  /** The faults since the last reset that could have fired but did not, including stopped ones. */
  get unfired(): readonly ActiveFault[] {
    return [...this.#stopped, ...this.#faults].filter(({ id, hits, spec }) => {
      const { selects, triggers } = kindRules(spec.kind)
      return id > this.#checkedId && hits === 0 && (selects || triggers)
    })
  }

  /**
   * Describes the unfired faults after an id that a test relies on.
   * @param event the event that removes them
   */
  describeIdle(afterId = 0, event: keyof typeof IDLE_ADVICE = 'end'): readonly string[] {
    return this.unfired
      .filter(({ id, mustFire }) => id > afterId && mustFire)
      .map(
        ({ id, spec, calls }) =>
          `Fault ${id} (${describeFault(spec)}) never fired (matching requests: ${calls})${IDLE_ADVICE[event]}`,
      )
  }

  /** Notes a reset, after which the report omits the earlier faults. */
  forgetUnfired(): void {
    this.#checkedId = this.#lastId
  }

  get isOrdering(): boolean {
    return this.#requestFaults.length > 0
  }

  add(spec: FaultSpec, { until }: Pick<FaultOptions, 'until'> = {}): Fault {
    const checked = checkFaultSpec(spec)
    const nodeIds = this.#options.brokers.nodeIds?.()
    if (checked.broker !== undefined && nodeIds?.includes(checked.broker) === false) {
      throw new TypeError(
        `Invalid fault: there is no broker ${checked.broker}. Use one of ${nodeIds.join(', ')}`,
      )
    }
    const fault = this.#make(checked)
    if (until !== undefined) fault.until(until)
    return fault
  }

  error(
    api: ApiSelector,
    error: ErrorName | number,
    options: FaultOptions & MomentOption & { readonly message?: string } = {},
  ): Fault {
    return this.#added({ kind: 'error', api, error }, options)
  }

  delay(api: ApiSelector, ms: number, options: FaultOptions & MomentOption = {}): Fault {
    return this.#added({ kind: 'delay', api, ms }, options)
  }

  disconnect(api: ApiSelector, when: FaultMoment, options: FaultOptions = {}): Fault {
    return this.#added({ kind: 'disconnect', api, when }, options)
  }

  drop(api: ApiSelector, options: FaultOptions & MomentOption = {}): Fault {
    return this.#added({ kind: 'drop', api }, options)
  }

  throttle(api: ApiSelector, ms: number, options: FaultOptions = {}): Fault {
    return this.#added({ kind: 'throttle', api, ms }, options)
  }

  blackhole(clientId?: NameSelector, options: FaultOptions = {}): Fault {
    const selected = clientId === undefined ? options : { clientId, ...options }
    return this.#added({ kind: 'blackhole' }, selected)
  }

  corrupt(topic?: NameSelector, options: FaultOptions = {}): Fault {
    const selected = topic === undefined ? options : { topic, ...options }
    return this.#added({ kind: 'corrupt' }, selected)
  }

  hold(topic: NameSelector, options: FaultSelectors & Pick<FaultOptions, 'until'> = {}): Fault {
    return this.#added({ kind: 'hold' }, { topic, ...options })
  }

  breakpoint(api: ApiSelector, when: FaultMoment, options: FaultOptions = {}): Fault {
    return this.#added({ kind: 'breakpoint', api, when }, options)
  }

  capVersions(api: ApiSelector, max: number, options: { readonly min?: number } = {}): Fault {
    return this.add({ kind: 'capVersions', api, max, ...options })
  }

  asVersion(release: string): Fault {
    return this.add({ kind: 'asVersion', release })
  }

  async down(): Promise<Fault> {
    return whenReady(this.add({ kind: 'down' }))
  }

  async up(): Promise<void> {
    await this.#stopAll((fault) => fault.spec.kind === 'down')
  }

  diskFull(options: DiskOptions = {}): Fault {
    return this.#added({ kind: 'diskFull' }, options)
  }

  ioError(
    options: DiskOptions & { readonly operation?: DiskOperation; readonly code?: string } = {},
  ): Fault {
    return this.#added({ kind: 'ioError' }, options)
  }

  certificate(problem: CertificateProblem, options: FaultOptions = {}): Promise<Fault> {
    return whenReady(this.#added({ kind: 'certificate', problem }, options))
  }

  async fenceProducer(
    transactionalId: string,
  ): Promise<{ producerId: number; producerEpoch: number }> {
    await this.#options.checks?.transactionalId(transactionalId)
    return this.#options.brokers.fenceProducer(transactionalId)
  }

  async expireLocks(groupId: string, records: LockedRecords = {}): Promise<number> {
    const { brokers, checks } = this.#options
    checks?.options('expireLocks', records, { topic: true, partition: true, offset: true })
    checks?.topic(records.topic, records.partition)
    const count = await brokers.expireLocks(groupId, records)
    if (count === 0) await checks?.group(groupId)
    return count
  }

  rebalance(groupId: string): Promise<number> {
    return this.#options.groups.rebalance(groupId)
  }

  async evict(groupId: string, members: EvictedMembers = {}): Promise<number> {
    const count = await this.#options.groups.evict(groupId, members)
    if (count > 0) return count
    const message = `No member of group ${groupId} matches the eviction`
    throw new KafkaError(ErrorCode.UNKNOWN_MEMBER_ID, message)
  }

  async redeliver(groupId: string, records: RedeliveredRecords = {}): Promise<number> {
    const count = await this.#options.groups.redeliver(groupId, records)
    if (count === 0) this.#options.checks?.topic(records.topic, records.partition)
    return count
  }

  async fenceBroker(): Promise<Fault> {
    return whenReady(this.add({ kind: 'fenceBroker' }))
  }

  async clear(): Promise<void> {
    await this.#stopAll(() => true)
  }

  /** Drops all held requests and closes their connections. */
  release(): void {
    for (const fault of this.#faults) fault.release('closed')
  }

  versions(handler: Handler, usual: Versions, clientId?: string | null): Versions {
    if (this.#cappings.size === 0) return usual
    let versions = usual
    for (const capping of this.#cappingsFor(clientId)) versions = capping(handler, versions)
    return versions
  }

  intercept(
    exchange: Exchange,
    proceed: Proceed,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const periodic = this.#periodic.note(exchange)
    if (periodic !== undefined) for (const each of this.#requestFaults) notePeriodic(each, periodic)
    if (FETCHES.has(exchange.context.apiKey)) {
      return this.fetches.run(exchange, (control) => this.#runFetch(exchange, proceed, control))
    }
    return this.#run(this.#requestFaults, 0, exchange, this.#capped(exchange, proceed))
  }

  /** Like {@link intercept}, for a schema registry request. */
  interceptHttp(
    request: HttpRequest,
    proceed: () => Promise<HttpResponse | undefined>,
  ): Promise<HttpResponse | undefined> {
    return this.#http.intercept(request, proceed)
  }

  /** A `corrupt` fault that is added while the fetch waits applies to its response. Others interrupt it. */
  #runFetch(
    exchange: Exchange,
    proceed: Proceed,
    control: ControlledFetch,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const lastId = this.#lastId
    const response = this.#run(this.#requestFaults, 0, exchange, proceed, control)
    if (!isPromise(response)) return response
    return response.then((fetched) => {
      const since = this.#requestFaults.filter(
        ({ fault }) => fault.id > lastId && fault.spec.kind === 'corrupt',
      )
      return this.#run(since, 0, exchange, () => fetched, control)
    })
  }

  /** Applies the faults from `index` on, the first outermost. */
  #run(
    faults: readonly RequestFault[],
    index: number,
    exchange: Exchange,
    proceed: Proceed,
    control?: ControlledFetch,
  ): HandlerResponse<unknown> | Promise<HandlerResponse<unknown>> {
    const next = faults[index]
    if (next === undefined) return proceed(exchange.request)
    const proceedToNext: Proceed = (request = exchange.request) =>
      this.#run(faults, index + 1, { ...exchange, request }, proceed, control)
    const { fault, matcher } = next
    if (!fault.isActive || !matcher.concerns(exchange)) return proceedToNext()
    const isOnFetched = control !== undefined && matcher.dependsOnFetched(exchange)
    const match = isOnFetched ? WHOLE : matcher.match(exchange)
    if (match === undefined) return proceedToNext()
    const fire = (): boolean => {
      const fires = fault.draw()
      if (fires) this.#options.onFire(exchange.context, fault)
      return fires
    }
    const removeMember = this.#removeMember
    const call = { fault, matcher, match, exchange, proceed: proceedToNext, fire, removeMember }
    if (!isOnFetched) return applyFault(call)
    return applyFetchFault({ ...call, control, controls: this.fetches })
  }

  readonly #removeMember = async (groupId: string, memberId: string): Promise<void> => {
    try {
      await this.#options.groups.evict(groupId, { memberId })
    } catch (error) {
      // The injected error is also the right response if the group is missing or unavailable.
      if (!(error instanceof KafkaError)) throw error
    }
  }

  /** The `asVersion` option exempts brokers, which need current versions for replication and transactions. */
  #cappingsFor(clientId: string | null | undefined): readonly VersionCapping[] {
    const isBroker = isBrokerClientId(clientId)
    return [...this.#cappings].flatMap(([fault, capping]) => (isBroker && !fault ? [] : capping))
  }

  /** Removes capped versions from the ApiVersions response. */
  #capped({ context }: Exchange, proceed: Proceed): Proceed {
    if (this.#cappings.size === 0 || context.apiKey !== ApiKey.ApiVersions) return proceed
    return async (request) => {
      const response = await proceed(request)
      return cappedVersions(response, this.#cappingsFor(context.clientId))
    }
  }

  #added(action: FaultAction, options: FaultOptions & Partial<FaultAction>): Fault {
    const { until, ...rest } = options
    return this.add({ ...action, ...rest } as FaultSpec, until === undefined ? {} : { until })
  }

  #make(spec: FaultSpec): ActiveFault {
    const { brokers, clock, waits, recentRequests } = this.#options
    const effect = effectOf(spec, brokers, () => this.#openPorts())
    const fault = new ActiveFault({
      id: ++this.#lastId,
      spec,
      clock,
      waits,
      recentRequests,
      onSpent: (spent) => this.#forgetRequests(spent),
      onStop: async () => {
        this.#faults.delete(fault)
        this.#stopped.push(fault)
        if (this.#stopped.length > STOPPED_MAX) this.#stopped.shift()
        this.#cappings.delete(fault)
        await effect?.end()
      },
      ...(effect === undefined ? {} : { ready: effect.begin(() => fault.draw()) }),
    })
    this.#faults.add(fault)
    const capping = cappingOf(spec)
    if (capping !== undefined) this.#cappings.set(fault, capping)
    if (!this.#http.add(fault) && kindRules(spec.kind).selects) {
      const matcher = new RequestMatcher(spec, brokers)
      for (const each of this.#periodic.all) notePeriodic({ fault, matcher }, each)
      if (spec.kind !== 'corrupt') this.fetches.interrupt(matcher)
      const both = [...this.#requestFaults, { fault, matcher }]
      this.#requestFaults = [...both.filter(isAround), ...both.filter((each) => !isAround(each))]
    }
    return fault
  }

  /** Reopens the listeners, unless another `down` fault keeps them closed. */
  #openPorts(): Promise<void> {
    const downs = [...this.#faults].filter(({ spec }) => spec.kind === 'down')
    return this.#options.brokers.openPorts((broker) =>
      downs.some(({ spec }) => concernsBroker(spec, broker)),
    )
  }

  #forgetRequests(spent: ActiveFault): void {
    this.#http.forget(spent)
    if (spent.spec.kind === 'hold') this.fetches.release()
    this.#requestFaults = this.#requestFaults.filter(({ fault }) => fault !== spent)
  }

  async #stopAll(isSelected: (fault: ActiveFault) => boolean): Promise<void> {
    await Promise.all([...this.#faults].filter(isSelected).map((fault) => fault.stop()))
  }
}

/** Whether a fault applies to the broker. */
export const concernsBroker = ({ broker }: FaultSpec, nodeId: number): boolean =>
  broker === undefined || broker === nodeId

export async function whenReady(fault: Fault): Promise<Fault> {
  try {
    await fault.ready
    return fault
  } catch (error) {
    await fault.stop().catch(() => {})
    throw error
  }
}

function notePeriodic({ fault, matcher }: RequestFault, periodic: PeriodicRequest): void {
  if (fault.hits === 0)
    fault.selectsPeriodicRequest ||= selectsRepetition(fault.spec, matcher, periodic)
}

const WHOLE: Match = { kind: 'whole' }

const isAround = ({ fault }: RequestFault): boolean => AROUND.has(fault.spec.kind)

/** An effect of a fault other than on requests. */
interface Effect {
  readonly begin: (fire: () => boolean) => Promise<void>
  readonly end: () => Promise<void>
}

/**
 * @param openPorts reopens the listeners, unless another fault keeps them closed
 * @returns undefined for a fault that only affects requests
 */
function effectOf(
  spec: FaultSpec,
  brokers: FaultyBrokers,
  openPorts: () => Promise<void>,
): Effect | undefined {
  const { broker } = spec
  switch (spec.kind) {
    case 'down':
      return { begin: () => brokers.closePorts(broker), end: openPorts }
    case 'fenceBroker':
      return {
        begin: () => brokers.setFenced(true, broker),
        end: () => brokers.setFenced(false, broker),
      }
    case 'diskFull':
    case 'ioError':
      return untilEnded(async (fire) => brokers.failDisk(spec, fire))
    case 'certificate':
      return untilEnded((fire) => brokers.overrideCertificate(spec.problem, fire))
    default:
      return undefined
  }
}

/** @param begin starts the effect and returns a function that ends it */
function untilEnded(begin: (fire: () => boolean) => Promise<() => void>): Effect {
  let begun: Promise<() => void> | undefined
  return {
    begin: async (fire) => {
      begun = begin(fire)
      await begun
    },
    end: async () => (await begun?.catch(() => undefined))?.(),
  }
}
