import { NO_DIRECTORY_ID, type Voter, type VoterSet } from '../../src/raft/voter-set.js'
import { assertInvariant } from '../support/broken-invariant.js'
import { hasAllBefore, type Observed } from './observed.js'

/** A voter change that a leader has appended. */
interface Change {
  readonly endOffset: number
  readonly epoch: number
  isCommitted: boolean
}

/** The last observed state of a replica. */
interface Sight {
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
  readonly #said = new Map<string, string>()
  readonly #changes: Change[] = []
  readonly #sights = new Map<number, Sight>()

  /** Checks all replicas. Runs after every event. */
  check(replicas: readonly Observed[]): void {
    for (const replica of replicas) {
      const { nodeId, incarnation, core, driver } = replica
      const before = this.#sights.get(nodeId)
      const sight = {
        incarnation,
        ledEpoch: core.state.name === 'leader' ? core.state.epoch : undefined,
        highWatermark: core.highWatermark,
        logEnd: `${core.log.endOffset}-${core.log.lastEpoch}`,
        voters: driver.voters,
      }
      this.#sights.set(nodeId, sight)
      if (sight.logEnd !== before?.logEnd || sight.voters !== before.voters) {
        this.#sameLogSameVoters(replica, sight.logEnd)
      }
      const leadsOn = sight.ledEpoch !== undefined && sight.ledEpoch === before?.ledEpoch
      if (leadsOn && incarnation === before.incarnation && sight.voters !== before.voters) {
        this.#changed(replica, before.voters)
      }
      if (sight.highWatermark !== before?.highWatermark) this.#committedStays(replica)
    }
  }

  #sameLogSameVoters({ nodeId, core, driver, machine }: Observed, logEnd: string): void {
    const { endOffset, startOffset } = core.log
    // A log that restarts after a snapshot has no voter set until the snapshot is loaded.
    const isComing = endOffset === startOffset && machine.nextOffset < startOffset
    if (endOffset === 0 || core.kraftVersion === 0 || isComing) return
    const voters = told(driver.voters)
    const known = this.#said.get(logEnd) ?? voters
    assertInvariant('the voter set matches the log and snapshot', known === voters, () => {
      return `at ${logEnd} node ${nodeId} has the voters ${voters}; others have ${known}`
    })
    this.#said.set(logEnd, voters)
  }

  #changed({ nodeId, core, driver }: Observed, before: VoterSet): void {
    const { log, highWatermark } = core
    const gone = before.voters().filter((voter) => !isAmong(voter, driver.voters))
    const come = driver.voters.voters().filter((voter) => !isAmong(voter, before))
    assertInvariant('voters change one by one', gone.length + come.length <= 1, () => {
      return `leader ${nodeId} goes from ${told(before)} to ${told(driver.voters)}`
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

  #committedStays({ nodeId, core }: Observed): void {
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

function told(voters: VoterSet): string {
  const list = voters.voters().map(({ id, directoryId, endpoints }) => {
    return `${id}-${directoryId} at ${endpoints.map(({ host, port }) => `${host}:${port}`)}`
  })
  return list.sort().join(', ')
}
