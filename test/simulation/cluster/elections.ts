import type { Disk } from '../../../src/env/disk/disk.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { DATA_DIRECTORY } from './machine.ts'

const PATH = `${DATA_DIRECTORY}/__cluster_metadata-0/quorum-state`
const NO_NODE = -1

/** Checks the election state that the nodes of the metadata quorum have persisted. */
export class Elections {
  /** The chosen candidate, by node and epoch. */
  readonly #votes = new Map<string, number>()
  /** The leader of each epoch. */
  readonly #leaders = new Map<number, number>()
  /** Called when a node has voted for another node. */
  private readonly onVote: (nodeId: number, candidateId: number) => void

  constructor(onVote: (nodeId: number, candidateId: number) => void) {
    this.onVote = onVote
  }

  /** Checks one node. Runs whenever its state file may have changed. */
  check(nodeId: number, disk: Disk): void {
    const content = disk.readFile(PATH)
    if (content === undefined) return
    const { leaderId, leaderEpoch, votedId } = JSON.parse(`${content}`)
    if (votedId !== NO_NODE) {
      const key = `${nodeId} ${leaderEpoch}`
      const known = this.#votes.get(key)
      assertInvariant('a voter votes once per epoch', (known ?? votedId) === votedId, () => {
        return `in epoch ${leaderEpoch} node ${nodeId} votes for ${known} and for ${votedId}`
      })
      this.#votes.set(key, votedId)
      if (known === undefined && votedId !== nodeId) this.onVote(nodeId, votedId)
    }
    if (leaderId === NO_NODE) return
    const known = this.#leaders.get(leaderEpoch) ?? leaderId
    this.#leaders.set(leaderEpoch, known)
    assertInvariant('one leader per epoch', known === leaderId, () => {
      return `${known} and ${leaderId} lead the metadata quorum in epoch ${leaderEpoch}`
    })
  }
}
