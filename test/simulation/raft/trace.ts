import type { Clock } from '../../../src/env/time/clock.ts'
import type { RaftCore } from '../../../src/raft/core/core.ts'
import type { RaftRequest, RaftResponse } from '../../../src/raft/core/messages.ts'
import { formatMessage } from '../../support/raft/core/message-format.ts'
import type { Listener } from './network.ts'
import type { SimulatedNode } from './node.ts'

/** Writes one line for each fault, message and state change of a quorum. */
export class Trace implements Listener {
  readonly #startMs: number
  readonly #last = new Map<number, string>()
  private readonly clock: Clock
  private readonly write: (line: string) => void

  constructor(clock: Clock, write: (line: string) => void) {
    this.clock = clock
    this.write = write
    this.#startMs = clock.now()
  }

  logEvent(description: string): void {
    this.write(`${(this.clock.now() - this.#startMs).toFixed(1)} ${description}`)
  }

  onRequestSent(from: number, to: number, request: RaftRequest): void {
    this.logEvent(`${from} -> ${to}  ${formatMessage(request)}`)
  }

  /** Only delivered responses are traced. */
  onResponseReceived(
    from: number,
    to: number,
    _request: RaftRequest,
    response: RaftResponse,
  ): void {
    this.logEvent(`${from} -> ${to}  ${formatMessage(response)}`)
  }

  /** Writes the new state of each node that has changed. Runs after every event. */
  logStateChanges(nodes: readonly SimulatedNode[]): void {
    for (const { id, incarnation, driver, machine } of nodes) {
      const text = driver ? `${stateOf(driver.core)}, applied ${machine?.nextOffset}` : 'down'
      if (this.#last.get(id) === text) continue
      this.#last.set(id, text)
      this.logEvent(`node ${id}, start ${incarnation}: ${text}`)
    }
  }
}

function stateOf({ state, log, highWatermark }: RaftCore): string {
  const epochs = log.epochs().map(({ epoch, startOffset }) => `${epoch} from ${startOffset}`)
  const snapshot = log.latestSnapshotId
  return [
    `${state.name} in epoch ${state.epoch}`,
    `log ${log.startOffset} to ${log.endOffset} (durable ${log.durableEndOffset})`,
    `epochs ${epochs.join(', ') || 'none'}`,
    `snapshot ${snapshot ? `${snapshot.offset}-${snapshot.epoch}` : 'none'}`,
    `high watermark ${highWatermark ?? 'unknown'}`,
  ].join('; ')
}
