import { METADATA_TOPIC, METADATA_TOPIC_ID } from '../../../protocol/metadata-topic.ts'
import type { Capture } from '../../capture/capture.ts'
import type { CapturedConnection, Exchange } from '../../capture/exchange.ts'
import { FetchSessions } from '../../capture/explain/story/fetch-sessions.ts'
import type { Background } from '../../capture/explain/story/sentence.ts'
import { describeObserved } from '../../capture/explain/story/story.ts'
import { isToController } from '../../capture/inter-broker.ts'
import { apiOf, classify } from '../../console/diagram/flows.ts'
import type { ClusterParts } from '../../embedded/cluster/cluster-parts.ts'
import type { Caption } from '../messages.ts'

const CONFIRMATION = 'The new offset confirms the earlier records.'

/** The arrival of a request that has to wait, or the end of a request. */
export interface RequestEvent {
  /** Whether nothing changed, as with a heartbeat or an empty Fetch response. */
  readonly isRoutine: boolean
  readonly caption: Caption
}

/** Follows the cluster's capture. */
export class RequestFeed {
  readonly #capture: Capture
  readonly #background: Background
  readonly #waiting = new Set<Exchange>()
  /** The connections whose next Fetch tells the leader that a follower has new records. */
  readonly #replicating = new WeakSet<CapturedConnection>()
  /** The last sentence about each client's polled requests. */
  readonly #lastTexts = new Map<string, string>()
  #revision = 0
  #lastNumber = 0
  private readonly shownApi: string | undefined

  /** @param shownApi the API whose requests from clients are never routine */
  constructor({ instruments: { recording }, nodes }: ClusterParts, shownApi?: string) {
    this.shownApi = shownApi
    recording.begin()
    this.#capture = recording.capture
    const sessions = new FetchSessions()
    this.#background = {
      sessionPartitions: (exchange) => sessions.of(exchange, this.#capture.exchanges),
      topicName: (id) =>
        nodes
          .filter(({ isRunning }) => isRunning)
          .flatMap(({ running }) => running.services.metadata.topicsById.get(id)?.name ?? [])[0] ??
        (id === METADATA_TOPIC_ID ? METADATA_TOPIC : id),
    }
  }

  /** Returns the events since the last call, oldest first. */
  take(): readonly RequestEvent[] {
    if (this.#capture.revision === this.#revision) return []
    const { exchanges, revision } = this.#capture
    const added = exchanges.slice(
      exchanges.findLastIndex(({ number }) => number <= this.#lastNumber) + 1,
    )
    const ended = [...this.#waiting].filter(({ outcome }) => outcome !== 'waiting')
    for (const each of ended) this.#waiting.delete(each)
    for (const each of added) if (each.outcome === 'waiting') this.#waiting.add(each)
    this.#revision = revision
    this.#lastNumber = added.at(-1)?.number ?? this.#lastNumber
    return [...added, ...ended].map((each) => this.#eventOf(each))
  }

  #eventOf(exchange: Exchange): RequestEvent {
    const { number, connection } = exchange
    const isConfirmation = this.#replicating.delete(connection) && exchange.outcome === 'waiting'
    const describe = (): Caption => {
      const { text, tone } = describeObserved(exchange, this.#background)
      const role = isToController(exchange) ? 'controller' : 'broker'
      return {
        text: isConfirmation ? `${text}. ${CONFIRMATION}` : text,
        tone,
        number,
        api: apiOf(exchange) || 'Request',
        receiver: `${role} ${connection.broker}`,
      }
    }
    return {
      isRoutine: !isConfirmation && this.#isRoutine(exchange),
      // Most events are never displayed.
      get caption() {
        return describe()
      },
    }
  }

  #isRoutine(exchange: Exchange): boolean {
    const { api, connection, errors, clientId } = exchange
    const { isRoutine, kind, topics } = classify(exchange, this.#background)
    if (kind === 'client' && api !== undefined && api === this.shownApi) return false
    if (isRoutine || (api === 'Metadata' && exchange.outcome === 'waiting')) return true
    if (api === 'Metadata' || errors.length > 0) {
      // Refreshes and retries matter only when their result changes.
      const key = `${clientId}/${api}`
      const { text } = describeObserved(exchange, this.#background)
      const isRepeated = this.#lastTexts.get(key) === text
      this.#lastTexts.set(key, text)
      return isRepeated && api !== 'Produce'
    }
    if (api !== 'Fetch' || kind !== 'replication') return false
    if (topics.every((topic) => topic.startsWith('__'))) return true
    this.#replicating.add(connection)
    return false
  }
}
