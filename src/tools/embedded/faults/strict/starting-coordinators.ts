import type { Clock } from '../../../../env/time/clock.ts'
import type { Proceed } from '../../../../network/interceptor.ts'
import { ApiKey } from '../../../../protocol/api-keys.ts'
import { ErrorCode } from '../../../../protocol/errors.ts'
import type { FindCoordinatorRequest } from '../../../../protocol/schema/find-coordinator.ts'
import type { InitProducerIdRequest } from '../../../../protocol/schema/init-producer-id.ts'
import { errorCodesIn } from '../../../cluster-client/response-errors.ts'
import { ExpiringStates, PendingCreation } from './lifetimes.ts'
import {
  mapResponse,
  type Result,
  refuse,
  type StrictCall,
  type TransientState,
} from './strict-call.ts'

/** Time in ms after the first lookup at which a coordinator is ready, however few requests it has received. */
const STARTUP_EXPIRY_MS = 2000
/** Indexed by FindCoordinator's `keyType`. Only brokers look up share coordinators. */
const KINDS = ['group', 'transaction'] as const
/** The requests with which a client starts to use a group. */
const GROUP_APIS: ReadonlySet<number> = new Set([
  ApiKey.ConsumerGroupHeartbeat,
  ApiKey.DescribeGroups,
  ApiKey.JoinGroup,
  ApiKey.OffsetCommit,
  ApiKey.OffsetFetch,
])
/** Other requests that succeed only on a running group coordinator. */
const OTHER_GROUP_APIS: ReadonlySet<number> = new Set([
  ApiKey.ConsumerGroupDescribe,
  ApiKey.DeleteGroups,
  ApiKey.OffsetDelete,
  ApiKey.ShareGroupHeartbeat,
  ApiKey.StreamsGroupHeartbeat,
  ApiKey.TxnOffsetCommit,
])

interface Startup {
  /** The creation of the coordinator's internal topic. */
  readonly creation: PendingCreation
  /** The errors for the coordinator's next requests. */
  readonly errors: ErrorCode[]
  /** The clients that have looked it up. Others were connected before a reset, and are not disturbed. */
  readonly clientIds: ExpiringStates<true>
}

/** Makes the coordinators and the producer ids unavailable when they are first used. */
export class StartingCoordinators implements TransientState {
  readonly #startups: ExpiringStates<Startup>
  readonly #startedKinds = new Set<string>()
  #hasProducerIds = false
  private readonly clock: Clock

  constructor(clock: Clock) {
    this.clock = clock
    this.#startups = new ExpiringStates(clock, STARTUP_EXPIRY_MS)
  }

  intercept(call: StrictCall, proceed: Proceed): Result {
    const { apiKey } = call.context
    if (apiKey === ApiKey.FindCoordinator) return this.#find(call, proceed)
    if (GROUP_APIS.has(apiKey)) return this.#use('group', call, proceed)
    if (OTHER_GROUP_APIS.has(apiKey)) return this.#serve('group', proceed)
    if (apiKey !== ApiKey.InitProducerId) return proceed()
    const hadProducerIds = this.#hasProducerIds
    this.#hasProducerIds = true
    const { transactionalId } = call.request as InitProducerIdRequest
    if (transactionalId !== null) return this.#use('transaction', call, proceed)
    if (hadProducerIds) return proceed()
    return refuse(
      call,
      ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
      'the broker had no producer ids yet',
    )
  }

  #find(call: StrictCall, proceed: Proceed): Result {
    const kind = KINDS[(call.request as FindCoordinatorRequest).keyType]
    if (kind === undefined) return proceed()
    return mapResponse(proceed(), (response) => {
      if (errorCodesIn(response).length > 0) return response
      if (!this.#startedKinds.has(kind)) this.#start(kind)
      const { clientId } = call.context
      const startup = this.#startups.get(kind)
      startup?.clientIds.set(clientId ?? '', true)
      if (!startup?.creation.fails(clientId)) return response
      return refuse(call, ErrorCode.COORDINATOR_NOT_AVAILABLE, causeOf(kind))
    })
  }

  #start(kind: string): void {
    this.#startedKinds.add(kind)
    // A new group coordinator of Apache Kafka rarely returns this error, and it crashes a kafkajs consumer.
    const loading = kind === 'group' ? [] : [ErrorCode.COORDINATOR_LOAD_IN_PROGRESS]
    this.#startups.set(kind, {
      creation: new PendingCreation(this.clock),
      errors: [ErrorCode.NOT_COORDINATOR, ...loading],
      clientIds: new ExpiringStates(this.clock, STARTUP_EXPIRY_MS),
    })
  }

  #use(kind: string, call: StrictCall, proceed: Proceed): Result {
    const startup = this.#startups.get(kind)
    const error = startup?.clientIds.get(call.context.clientId ?? '') && startup.errors.shift()
    return error === undefined ? this.#serve(kind, proceed) : refuse(call, error, causeOf(kind))
  }

  /** Ends a coordinator's startup if the request succeeds. */
  #serve(kind: string, proceed: Proceed): Result {
    if (this.#startups.get(kind) === undefined) return proceed()
    return mapResponse(proceed(), (response) => {
      if (errorCodesIn(response).length === 0) this.#startups.take(kind)
      return response
    })
  }
}

const causeOf = (kind: string): string => `the ${kind} coordinator was still starting`
