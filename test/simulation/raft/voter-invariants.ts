import { NO_DIRECTORY_ID, type Voter, type VoterSet } from '../../../src/raft/voter-set.ts'
import { assertInvariant } from '../../support/broken-invariant.ts'
import { hasAllBefore, type ObservedReplica } from './observed.ts'

/** A voter change that a leader has appended. */
interface Change {
  readonly endOffset: number
  readonly epoch: number
  isCommitted: boolean
}

/** The last observed state of a replica. */
interface Observation {
  readonly incarnation: number
  /** The epoch, if the replica is the leader. */
  readonly ledEpoch: number | undefined
  readonly highWatermark: number | undefined
  readonly logEnd: string
  readonly voters: VoterSet
}

/** Checks the invariants of voter changes (KIP-853). */
export class VoterInvariants {
  /** The voter set, by log end offset and epoch. */
  readonly #votersByLogEnd = new Map<string, string>()
  readonly #changes: Change[] = []
  readonly #observations = new Map<number, Observation>()

  /** Checks all replicas. Runs after every event. */
  check(replicas: readonly ObservedReplica[]): void {
    for (const replica of replicas) {
      const { nodeId, incarnation, core, driver } = replica
      const before = this.#observations.get(nodeId)
      const observation = {
        incarnation,
        ledEpoch: core.state.name === 'leader' ? core.state.epoch : undefined,
        highWatermark: core.highWatermark,
        logEnd: `${core.log.endOffset}-${core.log.lastEpoch}`,
        voters: driver.voters,
      }
      this.#observations.set(nodeId, observation)
      if (observation.logEnd !== before?.logEnd || observation.voters !== before.voters) {
        this.#checkVotersMatchLog(replica, observation.logEnd)
      }
      const isStillLeader =
        observation.ledEpoch !== undefined && observation.ledEpoch === before?.ledEpoch
      if (
        isStillLeader &&
        incarnation === before.incarnation &&
        observation.voters !== before.voters
      ) {
        this.#checkChange(replica, before.voters)
      }
      if (observation.highWatermark !== before?.highWatermark) this.#checkCommittedChanges(replica)
    }
  }

  #checkVotersMatchLog({ nodeId, core, driver, machine }: ObservedReplica, logEnd: string): void {
    const { endOffset, startOffset } = core.log
    // A log that restarts after a snapshot has no voter set until the snapshot is loaded.
    const isLoadingSnapshot = endOffset === startOffset && machine.nextOffset < startOffset
    if (endOffset === 0 || core.kraftVersion === 0 || isLoadingSnapshot) return
    const voters = formatVoters(driver.voters)
    const known = this.#votersByLogEnd.get(logEnd) ?? voters
    assertInvariant('the voter set matches the log and snapshot', known === voters, () => {
      return `at ${logEnd} node ${nodeId} has the voters ${voters}; others have ${known}`
    })
    this.#votersByLogEnd.set(logEnd, voters)
  }

  #checkChange({ nodeId, core, driver }: ObservedReplica, before: VoterSet): void {
    const { log, highWatermark } = core
    const removed = before.voters().filter((voter) => !isAmong(voter, driver.voters))
    const added = driver.voters.voters().filter((voter) => !isAmong(voter, before))
    assertInvariant('voters change one by one', removed.length + added.length <= 1, () => {
      return `leader ${nodeId} goes from ${formatVoters(before)} to ${formatVoters(driver.voters)}`
    })
    const pending = this.#changes.find(({ endOffset, epoch }) => {
      return endOffset > (highWatermark ?? 0) && hasAllBefore(log, endOffset, epoch)
    })
    assertInvariant('one voter change at a time', pending === undefined, () => {
      return `leader ${nodeId} starts another change before ${pending?.endOffset} is committed`
    })
    const { endOffset, lastEpoch: epoch } = log
    this.#changes.push({ endOffset, epoch, isCommitted: false })
  }

  #checkCommittedChanges({ nodeId, core }: ObservedReplica): void {
    const { log, highWatermark = 0 } = core
    for (const change of this.#changes) {
      const { endOffset, epoch } = change
      if (endOffset > highWatermark || endOffset <= log.startOffset) continue
      const has = log.epochAt(endOffset - 1) === epoch
      if (has) change.isCommitted = true
      assertInvariant('a committed voter change is never lost', has || !change.isCommitted, () => {
        return `node ${nodeId} lacks the change before ${endOffset}, of epoch ${epoch}`
      })
    }
  }
}

/** Matches a voter by key, or by node id if its directory id was unknown. */
function isAmong(voter: Voter, voters: VoterSet): boolean {
  return (
    voters.has(voter) ||
    (voter.directoryId === NO_DIRECTORY_ID && voters.get(voter.id) !== undefined)
  )
}

function formatVoters(voters: VoterSet): string {
  const list = voters.voters().map(({ id, directoryId, endpoints }) => {
    return `${id}-${directoryId} at ${endpoints.map(({ host, port }) => `${host}:${port}`)}`
  })
  return list.sort().join(', ')
}
