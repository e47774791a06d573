import type { RequestClient } from '../../../client/node-client.ts'
import type { Clock } from '../../../env/time/clock.ts'
import { ifSupported } from '../../admin/if-supported.ts'
import { type QuorumView, quorumView } from './quorum.ts'

const QUORUM_TIMEOUT_MS = 2000

export interface QuorumStatus {
  /** Null if there is a problem, or if the cluster is based on ZooKeeper. */
  readonly quorum: QuorumView | null
  /** The reason why the state of the quorum is unknown. */
  readonly quorumProblem?: string
}

/**
 * Describes the quorum within a time limit. A broker retries a forwarded request for a minute, so the probe
 * keeps at most one in flight per broker.
 */
export class QuorumProbe {
  readonly #inFlight = new WeakMap<RequestClient, Promise<QuorumStatus>>()
  private readonly clock: Clock

  /** @param clock the pacing clock */
  constructor(clock: Clock) {
    this.clock = clock
  }

  status(client: RequestClient): Promise<QuorumStatus> {
    return this.#inFlight.getOrInsertComputed(client, () => this.#request(client))
  }

  #request(client: RequestClient): Promise<QuorumStatus> {
    return new Promise((resolve) => {
      const timer = this.clock.after(QUORUM_TIMEOUT_MS, () => {
        const quorumProblem = `No active controller is reachable: DescribeQuorum got no response within ${QUORUM_TIMEOUT_MS / 1000} s`
        resolve({ quorum: null, quorumProblem })
      })
      const finish = (status: QuorumStatus): void => {
        timer.cancel()
        this.#inFlight.delete(client)
        resolve(status)
      }
      ifSupported(quorumView({ client })).then(
        (quorum) => finish({ quorum: quorum ?? null }),
        (error: Error) =>
          finish({ quorum: null, quorumProblem: `DescribeQuorum failed (${error.message})` }),
      )
    })
  }
}
