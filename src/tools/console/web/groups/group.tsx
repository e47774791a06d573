import { useState } from 'preact/hooks'
import {
  hasUnknownLag,
  totalLag,
  unknownLagReason,
} from '../../../diagnostics/diagnosis/evidence/group-lag.ts'
import { describeCommits } from '../../groups/commits.ts'
import type { DiagnosedGroup } from '../../groups/routes.ts'
import { type ApiError, get, request, useQuery } from '../api.ts'
import { ProblemCard } from '../clients/problems.tsx'
import { ConfirmButton } from '../components/confirm-button.tsx'
import { useDialog } from '../components/dialog.tsx'
import { EmptyState, ErrorAlert, Pending } from '../components/display.tsx'
import { Findings } from '../components/findings.tsx'
import { formatCount } from '../components/format.ts'
import { Tabs } from '../components/tabs.tsx'
import { linkTo, navigate } from '../location.ts'
import { Assignment } from './assignment.tsx'
import { LagAnswers } from './lag-answers.tsx'
import { LagChart } from './lag-chart.tsx'
import { PartitionTable } from './partition-table.tsx'
import { Rebalances } from './rebalances.tsx'
import { ResetDialog } from './reset-dialog.tsx'
import { ShareRecords } from './share-records.tsx'
import { GroupState } from './state.tsx'

const POLL_MS = 1000
const MEMBERS = ['members', 'Members'] as const
const REBALANCES = ['rebalances', 'Rebalances'] as const
const RECORDS = ['records', 'Records'] as const

/** @param tab `rebalances`, or `records` for a share group; anything else shows the members */
export function GroupView({ groupId, tab }: { groupId: string; tab: string | undefined }) {
  const {
    value: group,
    error,
    reload,
  } = useQuery((signal) => get<DiagnosedGroup>(pathOf(groupId), { signal }), [groupId], POLL_MS)
  const [changes, setChanges] = useState(0)
  const onChanged = () => {
    setChanges((last) => last + 1)
    reload()
  }
  if (group === undefined) return error ? <NoGroup groupId={groupId} error={error} /> : <Pending />
  const shown = group.problems.flatMap(({ findings }) => findings.map(({ text }) => text))
  const tabs = tabsOf(group)
  const selected = tabs.find(([name]) => name === tab)?.[0] ?? 'members'
  return (
    <>
      <Head key={groupId} group={group} reload={onChanged} />
      {error && <ErrorAlert error={error} />}
      {group.problems.map((problem) => (
        <ProblemCard key={problem.id} problem={problem} />
      ))}
      <LagAnswers key={changes} groupId={groupId} />
      <Findings findings={group.findings.filter(({ text }) => !shown.includes(text))} />
      <Tabs
        label="Group views"
        tabs={tabs}
        selected={selected}
        onSelect={(next) => navigate(linkTo(['groups', groupId, next]), { replace: true })}
      >
        {selected === 'members' && (
          <>
            <Assignment group={group} reload={reload} />
            <PartitionTable group={group} />
          </>
        )}
        {selected === 'rebalances' && <Rebalances groupId={groupId} />}
        {selected === 'records' && <ShareRecords group={group} />}
      </Tabs>
    </>
  )
}

/** Share groups do not assign partitions exclusively, and rebalances of streams groups are not decoded. */
function tabsOf({ type, sharing }: DiagnosedGroup) {
  if (type === 'share') return sharing === undefined ? [MEMBERS] : [MEMBERS, RECORDS]
  return type === 'streams' ? [MEMBERS] : [MEMBERS, REBALANCES]
}

const pathOf = (groupId: string): string => `api/groups/${encodeURIComponent(groupId)}`

function Coordinator({ storedIn }: Pick<DiagnosedGroup, 'storedIn'>) {
  if (storedIn === undefined || storedIn.leader < 0) return null
  const { topic, partition, leader } = storedIn
  return (
    <p>
      <small>
        The coordinator is broker {leader}: the group ID hashes to{' '}
        <a href={linkTo(['topics', topic], { partition })}>{`${topic}-${partition}`}</a>, which it
        leads.
      </small>
    </p>
  )
}

/** Shows the group's state, lag and actions. */
function Head({ group, reload }: { group: DiagnosedGroup; reload: () => void }) {
  const open = useDialog()
  const { groupId, state, members, type, partitions, atMs } = group
  const total = totalLag(partitions)
  const unknown = partitions.find(hasUnknownLag)
  const reason = unknown && unknownLagReason(unknown)
  const commits = describeCommits(partitions)
  const remove = async () => {
    await request('DELETE', pathOf(groupId), { commits })
    navigate(linkTo(['groups']))
  }
  const reset = () => open((close) => <ResetDialog group={group} onClose={close} onDone={reload} />)
  return (
    <header class="group-head">
      <div>
        <a href={linkTo(['groups'])}>Groups</a>
        <h1>{groupId}</h1>
        <p>
          <GroupState state={state} long />
        </p>
        <small>
          {formatCount(members.length, 'member')}, {type} protocol
        </small>
        <Coordinator storedIn={group.storedIn} />
      </div>
      {total === null ? (
        <p>The lag is unknown because {reason ?? 'the group has no committed offsets'}.</p>
      ) : (
        <LagChart history={group.lagHistory} lag={total} atMs={atMs} />
      )}
      <div class="tools">
        <button type="button" onClick={reset}>
          Reset offsets
        </button>
        <ConfirmButton
          action="Delete group"
          disabled={state === 'Dead'}
          target={`${groupId}/${members.length > 0 || commits}`}
          obstacle={
            members.length > 0 &&
            `Group ${groupId} has active members. Stop them first: ${members.map(({ clientId }) => clientId).join(', ')}`
          }
          onConfirm={remove}
        >
          The {type === 'share' ? 'delivery state' : 'committed offsets'} of {groupId} will be
          deleted. Its consumers then start at the position set by{' '}
          <code>{type === 'share' && 'share.'}auto.offset.reset</code>.
        </ConfirmButton>
      </div>
    </header>
  )
}

const NoGroup = ({ groupId, error }: { groupId: string; error: ApiError }) =>
  error.code === 'GROUP_ID_NOT_FOUND' ? (
    <EmptyState title={`Group ${groupId} does not exist`}>
      <p>
        A group is created when its first consumer joins.{' '}
        <a href={linkTo(['groups'])}>All groups</a>
      </p>
    </EmptyState>
  ) : (
    <ErrorAlert error={error} />
  )
