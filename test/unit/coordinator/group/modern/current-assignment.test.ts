import { type Test, t } from '#tap'
import {
  type ConsumerGroupMember,
  newMember,
} from '../../../../../src/coordinator/group/consumer/consumer-group-member.ts'
import {
  MemberState,
  type OwnedPartitions,
  type Reconciliation,
  reconcile,
} from '../../../../../src/coordinator/group/modern/current-assignment.ts'
import { ErrorCode } from '../../../../../src/protocol/errors.ts'

/** The assignment epoch by partition. */
type Epochs = Readonly<Record<number, number>>

const TOPIC = 'topic'
const { STABLE, UNREVOKED_PARTITIONS, UNRELEASED_PARTITIONS, UNKNOWN } = MemberState

function assignment(epochs: Epochs) {
  const partitions = Object.entries(epochs).map(([key, epoch]) => [Number(key), epoch] as const)
  return new Map(partitions.length === 0 ? [] : [[TOPIC, new Map(partitions)]])
}

interface Before {
  readonly state?: ConsumerGroupMember['state']
  readonly epoch?: number
  readonly assigned?: Epochs
  readonly revoking?: Epochs
}

function member({ state = STABLE, epoch = 10, assigned = {}, revoking = {} }: Before) {
  return {
    ...newMember('a'),
    state,
    memberEpoch: epoch,
    previousMemberEpoch: epoch - 1,
    assignedPartitions: assignment(assigned),
    partitionsPendingRevocation: assignment(revoking),
  }
}

interface Given {
  readonly target?: readonly number[]
  readonly owned?: readonly number[] | null
  /** Partitions that other members have. */
  readonly others?: readonly number[]
  readonly isSubscribed?: boolean
  readonly epoch?: number
}

/** Runs one reconciliation step towards a target assignment (default epoch: 11). */
function step(before: Before, given: Given) {
  const { target = [], owned = [], others = [], isSubscribed = true, epoch = 11 } = given
  const ownedPartitions: OwnedPartitions =
    owned === null ? null : [{ topicId: TOPIC, partitions: [...owned] }]
  const reconciliation: Reconciliation = {
    targetAssignmentEpoch: epoch,
    targetAssignment: new Map([[TOPIC, new Set(target)]]),
    subscribedTopicIds: new Set(isSubscribed ? [TOPIC] : []),
    hasSubscriptionChanged: !isSubscribed,
    partitionEpoch: (_, partition) => {
      const own = { ...before.assigned, ...before.revoking }
      return others.includes(partition) || own[partition] !== undefined ? 10 : -1
    },
    owned: owned?.length === 0 ? [] : ownedPartitions,
  }
  const after = reconcile(member(before), reconciliation)
  const epochs = (map: ConsumerGroupMember['assignedPartitions']) =>
    Object.fromEntries(map.get(TOPIC) ?? [])
  return {
    state: after.state,
    epoch: after.memberEpoch,
    previous: after.previousMemberEpoch,
    assigned: epochs(after.assignedPartitions),
    revoking: epochs(after.partitionsPendingRevocation),
  }
}

/** Compares the listed fields exactly. `t.match` would accept additional partitions. */
function assertFields(
  t: Test,
  actual: object,
  expected: object,
  message = 'should have the fields',
): void {
  t.strictSame(actual, { ...actual, ...expected }, message)
}

t.test('a stable member at the target epoch is unchanged', async (t) => {
  assertFields(t, step({ epoch: 11, assigned: { 1: 5 } }, { target: [1] }), {
    state: STABLE,
    epoch: 11,
    previous: 10,
    assigned: { 1: 5 },
  })
})

t.test(
  'free partitions are assigned immediately, and retained ones keep their epoch',
  async (t) => {
    t.strictSame(step({ assigned: { 1: 5 } }, { target: [1, 2], owned: [1] }), {
      state: STABLE,
      epoch: 11,
      previous: 10,
      assigned: { 1: 5, 2: 11 },
      revoking: {},
    })
  },
)

t.test('partitions are revoked before new ones are assigned', async (t) => {
  const revoking = step({ assigned: { 1: 5, 2: 5 } }, { target: [2, 3], owned: [1, 2] })
  t.strictSame(revoking, {
    state: UNREVOKED_PARTITIONS,
    epoch: 10,
    previous: 10,
    assigned: { 2: 5 },
    revoking: { 1: 5 },
  })
  const before = { state: UNREVOKED_PARTITIONS, assigned: { 2: 5 }, revoking: { 1: 5 } }
  const still = { state: UNREVOKED_PARTITIONS, epoch: 10, assigned: { 2: 5 }, revoking: { 1: 5 } }
  assertFields(t, step(before, { target: [2, 3], owned: [1, 2] }), still)
  assertFields(
    t,
    step(before, { target: [2, 3], owned: null }),
    still,
    'the request omits the owned partitions',
  )
  assertFields(t, step(before, { target: [2, 3], owned: [2] }), {
    state: STABLE,
    epoch: 11,
    assigned: { 2: 5, 3: 11 },
    revoking: {},
  })
})

t.test('partitions that the member does not own need no revocation', async (t) => {
  assertFields(t, step({ assigned: { 1: 5, 2: 5 } }, { target: [2], owned: [2] }), {
    state: STABLE,
    epoch: 11,
    assigned: { 2: 5 },
    revoking: {},
  })
})

t.test('a partition is assigned once its previous owner has released it', async (t) => {
  assertFields(t, step({ assigned: { 1: 5 } }, { target: [1, 2, 3], owned: [1], others: [2] }), {
    state: UNRELEASED_PARTITIONS,
    epoch: 11,
    assigned: { 1: 5, 3: 11 },
  })
  const before = { state: UNRELEASED_PARTITIONS, epoch: 11, assigned: { 1: 5, 3: 11 } }
  assertFields(t, step(before, { target: [1, 2, 3], owned: [1, 3], others: [2] }), {
    state: UNRELEASED_PARTITIONS,
    assigned: { 1: 5, 3: 11 },
  })
  assertFields(t, step(before, { target: [1, 2, 3], owned: [1, 3] }), {
    state: STABLE,
    epoch: 11,
    assigned: { 1: 5, 2: 11, 3: 11 },
  })
})

t.test('reconciliation follows the latest target', async (t) => {
  const before = { state: UNREVOKED_PARTITIONS, assigned: { 2: 5 }, revoking: { 1: 5 } }
  assertFields(t, step(before, { target: [1], owned: [2], epoch: 12 }), {
    state: UNREVOKED_PARTITIONS,
    epoch: 10,
    assigned: {},
    revoking: { 2: 5 },
  })
  assertFields(t, step(before, { target: [1, 2], owned: [2], epoch: 12 }), {
    state: STABLE,
    epoch: 12,
    assigned: { 1: 12, 2: 5 },
  })
})

t.test('unsubscribed topics are revoked before the next target assignment', async (t) => {
  const before = { epoch: 11, assigned: { 1: 5 } }
  assertFields(t, step(before, { target: [1], owned: [1], isSubscribed: false }), {
    state: UNREVOKED_PARTITIONS,
    epoch: 11,
    assigned: {},
    revoking: { 1: 5 },
  })
  assertFields(t, step(before, { target: [1], owned: [], isSubscribed: false }), {
    state: STABLE,
    epoch: 11,
    previous: 11,
    assigned: {},
    revoking: {},
  })
  const revoking = {
    state: UNREVOKED_PARTITIONS,
    assigned: { 2: 5 },
    revoking: { 1: 5 },
  }
  assertFields(t, step(revoking, { target: [2], owned: [1, 2], isSubscribed: false }), {
    state: UNREVOKED_PARTITIONS,
    epoch: 10,
    assigned: {},
    revoking: { 1: 5, 2: 5 },
  })
})

t.test('a member in an unknown state restarts with no partitions', async (t) => {
  const before = { state: UNKNOWN, assigned: { 1: 5 } }
  const fenced = { code: ErrorCode.FENCED_MEMBER_EPOCH }
  t.throws(() => step(before, { target: [1], owned: [1] }), fenced)
  t.throws(() => step(before, { target: [1], owned: null }), fenced)
  assertFields(t, step(before, { target: [1, 2], owned: [] }), {
    state: STABLE,
    epoch: 11,
    assigned: { 1: 5, 2: 11 },
  })
})
