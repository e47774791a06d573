import type { GroupMemberView } from '../../../admin/views.ts'
import type {
  GroupDetail,
  ReadPartition,
} from '../../../diagnostics/diagnosis/evidence/group-detail.ts'
import { request } from '../api.ts'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { formatNumber } from '../components/format.ts'

/** Shows the partition assignment: one row per member, one box per partition. */
export function Assignment({ group, reload }: { group: GroupDetail; reload: () => void }) {
  const { groupId, members, partitions } = group
  const unassigned = partitions.filter(({ owner }) => owner === null)
  const remove = async (memberId: string) => {
    await request(
      'DELETE',
      `api/groups/${encodeURIComponent(groupId)}/members/${encodeURIComponent(memberId)}`,
      undefined,
    )
    reload()
  }
  return (
    <ul class="owners" aria-label="Partition assignment">
      {members.map((member) => (
        <li key={member.memberId}>
          <div>
            <strong>{member.clientId}</strong>
            {member.instanceId && <span> (instance ID {member.instanceId})</span>}
            <small title={member.memberId}>
              {member.clientHost.replace('/', '')} · …{member.memberId.slice(-8)}
            </small>
            {member.tasks && <Tasks tasks={member.tasks} />}
          </div>
          <Boxes
            partitions={partitions.filter((each) => hasPartition(member, each))}
            emptyText={
              members.length > partitions.length && partitions.length > 0
                ? 'no partitions: the group has more members than partitions'
                : 'no partitions'
            }
          />
          <ConfirmButton
            action="Remove"
            to={member.clientId}
            target={member.memberId}
            onConfirm={() => remove(member.memberId)}
          >
            The group rebalances without {member.clientId}. If the client is still running, it
            rejoins after its next heartbeat.
          </ConfirmButton>
        </li>
      ))}
      {unassigned.length > 0 && (
        <li class="unassigned">
          <div>
            <strong>Unassigned</strong>
            <small>
              {members.length === 0 ? 'the group has no members' : 'not assigned to any member'}
            </small>
          </div>
          <Boxes partitions={unassigned} emptyText="" />
        </li>
      )}
    </ul>
  )
}

/** Lists the tasks of a streams group member. */
const Tasks = ({ tasks }: { tasks: NonNullable<GroupMemberView['tasks']> }) => (
  <small>
    {Object.entries(tasks)
      .filter(([, names]) => names.length > 0)
      .map(([kind, names]) => `${kind} ${names.join(', ')}`)
      .join(' · ') || 'no tasks'}
  </small>
)

/** In a share group, this can be true for several members. */
export const hasPartition = (
  { assignment }: GroupMemberView,
  { topic, partition }: ReadPartition,
) => assignment.some((each) => each.topic === topic && each.partitions.includes(partition))

function Boxes({
  partitions,
  emptyText,
}: {
  partitions: readonly ReadPartition[]
  emptyText: string
}) {
  if (partitions.length === 0) return <p class="soft">{emptyText}</p>
  const topics = [...new Set(partitions.map(({ topic }) => topic))]
  return (
    <dl class="boxes">
      {topics.map((name) => (
        <div key={name}>
          <dt>{name}</dt>
          {partitions
            .filter(({ topic }) => topic === name)
            .map(({ partition, lag, leader, isLagUnreported }) => (
              <dd
                key={partition}
                class={leader < 0 ? 'bad' : lagClass(lag)}
                title={`${name}-${partition}: ${leader < 0 ? 'no leader' : isLagUnreported ? 'lag unknown' : lag === null ? 'no committed offset' : `lag ${formatNumber(lag)}`}`}
              >
                {partition}
              </dd>
            ))}
        </div>
      ))}
    </dl>
  )
}

function lagClass(lag: number | null): string | undefined {
  if (lag === null) return 'unknown'
  return lag > 0 ? 'behind' : undefined
}
