import type { Clock } from '../../../../env/time/clock.ts'
import type { RequestContext } from '../../../../network/handler.ts'
import type { RequestInterceptor } from '../../../../network/interceptor.ts'
import type { LocalBroker } from '../../../diagnostics/local-broker.ts'
import { AutoCreatedTopics } from './auto-created-topics.ts'
import { CompletingTransactions } from './completing-transactions.ts'
import { confirmedTopics, LEADER_APIS } from './confirmed-topics.ts'
import { LaggingMetadata } from './lagging-metadata.ts'
import { StartingCoordinators } from './starting-coordinators.ts'
import { StartingLeaders } from './starting-leaders.ts'
import { mapResponse, type StrictCall } from './strict-call.ts'

/** The client ids of brokers, controllers and the `samsa` command. */
const OWN_CLIENT_ID = /^(samsa$|broker-\d+-|raft-client-\d+$)/

/** Outermost first. */
const newStates = (clock: Clock) => ({
  coordinators: new StartingCoordinators(clock),
  topics: new AutoCreatedTopics(clock),
  metadata: new LaggingMetadata(clock),
  leaders: new StartingLeaders(clock),
  transactions: new CompletingTransactions(clock),
})
type States = ReturnType<typeof newStates>

/**
 * Shows clients the transient states of Apache Kafka, which test/compat/strict records. It only rejects
 * requests and rewrites responses, so the broker's own state is as under any other profile.
 */
export class StrictProfile {
  #states: States
  private readonly clock: Clock
  private readonly onTransient: (context: RequestContext, cause: string, topic?: string) => void

  /**
   * @param clock the pacing clock
   * @param onTransient called when a response shows a transient state
   */
  constructor(
    clock: Clock,
    onTransient: (context: RequestContext, cause: string, topic?: string) => void,
  ) {
    this.clock = clock
    this.onTransient = onTransient
    this.#states = newStates(clock)
  }

  /** Returns a node's interceptors. The nodes of a cluster share the states. */
  around(node: {
    readonly isRunning: boolean
    readonly running: LocalBroker
  }): readonly RequestInterceptor[] {
    return (Object.keys(this.#states) as (keyof States)[]).map((kind, index) => ({
      intercept: (exchange, proceed) => {
        const { context } = exchange
        if (!node.isRunning || OWN_CLIENT_ID.test(context.clientId ?? '')) return proceed()
        const broker = node.running
        const explain = (cause: string, topic?: string) => this.onTransient(context, cause, topic)
        const call = { ...exchange, broker, metadata: broker.services.metadata, explain }
        const result = this.#states[kind].intercept(call, proceed)
        return index > 0 ? result : mapResponse(result, (response) => this.#observe(call, response))
      },
    }))
  }

  /** Ends the states of topics that a final response shows to be over. */
  #observe(call: StrictCall, response: unknown): unknown {
    const { topics, metadata, leaders } = this.#states
    for (const [topic, partitions] of confirmedTopics(call, response)) {
      topics.reveal(topic)
      metadata.reveal(topic)
      if (LEADER_APIS.has(call.context.apiKey)) leaders.reveal(topic, partitions)
    }
    return response
  }

  /** Ends all states. The coordinators start again, as in a new cluster. */
  reset(): void {
    this.#states = newStates(this.clock)
  }

  /** Lets clients see the results of transactions that a wait has seen. */
  revealTransactions(): void {
    this.#states.transactions.reveal()
  }
}
