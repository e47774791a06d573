import { partitionName, type TopicPartition } from '../../../../protocol/topic-partition.ts'
import {
  anchorOf,
  type DiagramClient,
  type DiagramGroup,
  type DiagramNode,
  type DiagramState,
  describeLostQuorum,
  isDown,
  isReachable,
  type QuorumRole,
} from '../../diagram/model.ts'
import { Tag } from '../components/display.tsx'
import { Arrows } from './arrows.tsx'
import type { PartProps } from './details.tsx'
import { Name } from './name.tsx'
import { nodeName } from './node-dialog.tsx'

const MAX_MEMBERS = 8
const MAX_CHIPS = 6

/** Draws the clients, brokers and controllers in three rows, with the requests between them. */
export function ClusterMap({ state, onSelect }: PartProps) {
  const { clients, nodes } = state
  const lostQuorum = describeLostQuorum(nodes)
  // A group that only stores offsets appears in the logs.
  const groups = state.groups.filter((each) => each.members.length > 0 || each.generation !== 0)
  return (
    <section class="dg-map panel" aria-label="Cluster">
      <div class="dg-tier dg-clients">
        {clients.map((client) => (
          <ClientBox key={anchorOf(client.role, client.clientId)} client={client} state={state} />
        ))}
        {groups.map((group) => (
          <GroupBox key={group.groupId} group={group} diagram={state} />
        ))}
        {clients.length + groups.length === 0 && (
          <small>Producers and consumers appear here when they send requests.</small>
        )}
      </div>
      {(['broker', 'controller'] as const).map((role) => (
        <div key={role} class={`dg-tier dg-${role}s`}>
          {nodes
            .filter((node) => node.role === role)
            .map((node) => (
              <NodeBox key={node.nodeId} node={node} state={state} onSelect={onSelect} />
            ))}
        </div>
      ))}
      {lostQuorum && (
        <p class="dg-alert" role="status">
          {lostQuorum}
        </p>
      )}
      <Arrows state={state} onSelect={onSelect} />
    </section>
  )
}

function ClientName({ id, state: { clients, groups } }: { id: string; state: DiagramState }) {
  const peers = [...clients, ...groups.flatMap(({ members }) => members.slice(0, MAX_MEMBERS))]
  return (
    <strong title={id}>
      <Name text={id || '(no client ID)'} peers={peers.map(({ clientId }) => clientId)} />
    </strong>
  )
}

const ClientBox = ({
  client: { role, clientId, acks },
  state,
}: {
  client: DiagramClient
  state: DiagramState
}) => (
  <div class="dg-box dg-client" data-anchor={anchorOf(role, clientId)}>
    <small>{role === 'producer' ? 'Producer' : 'Consumer'}</small>
    <ClientName id={clientId} state={state} />
    {acks !== undefined && <small>acks={acks === -1 ? 'all' : acks}</small>}
  </div>
)

function GroupBox({ group, diagram }: { group: DiagramGroup; diagram: DiagramState }) {
  const { groupId, type, state, generation, members } = group
  return (
    <div class="dg-group" data-anchor={anchorOf('group', groupId)}>
      <p>
        <small>{type === 'share' ? 'Share group' : 'Group'}</small> <strong>{groupId}</strong>{' '}
        <Tag tone={state === 'Stable' ? 'good' : state === 'Empty' ? 'plain' : 'warn'}>{state}</Tag>{' '}
        <small>
          {type === 'classic' ? 'generation' : 'epoch'} {generation ?? 'unknown'}
        </small>
      </p>
      <div>
        {members
          .slice(0, MAX_MEMBERS)
          .map(({ memberId, clientId, assignment, status, silentMs }) => (
            <div
              key={memberId}
              class="dg-box dg-client"
              data-anchor={anchorOf('member', memberId)}
              data-state={silentMs && 'silent'}
            >
              <ClientName id={clientId} state={diagram} />
              {silentMs ? (
                <small class="dg-failed">
                  no heartbeat for {Math.floor(silentMs / 1000)}&nbsp;s
                </small>
              ) : (
                status && <small>{status}</small>
              )}
              <Chips state={diagram} chips={assignment.map((each) => [each, false])} />
              {assignment.length === 0 && <small>no partitions</small>}
            </div>
          ))}
        {members.length > MAX_MEMBERS && <small>and {members.length - MAX_MEMBERS} more</small>}
      </div>
    </div>
  )
}

function drawnTopics({ partitions, groups }: DiagramState): string[] {
  const members = groups.flatMap((group) => group.members.slice(0, MAX_MEMBERS))
  const assigned = members.flatMap(({ assignment }) => assignment.slice(0, MAX_CHIPS))
  return [...partitions, ...assigned].map(({ topic }) => topic)
}

const Chips = ({
  chips,
  state,
}: {
  state: DiagramState
  chips: readonly (readonly [id: TopicPartition, isLeader: boolean])[]
}) => (
  <span class="dg-chips">
    {chips.slice(0, MAX_CHIPS).map(([id, isLeader]) => (
      <span
        key={partitionName(id)}
        class={isLeader ? 'dg-chip dg-leads' : 'dg-chip'}
        title={partitionName(id)}
      >
        {isLeader && (
          <span role="img" aria-label="leader of">
            ★&nbsp;
          </span>
        )}
        <Name text={id.topic} peers={drawnTopics(state)} />-{id.partition}
      </span>
    ))}
    {chips.length > MAX_CHIPS && <small>+{chips.length - MAX_CHIPS}</small>}
  </span>
)

function NodeBox({ node, state, onSelect }: PartProps & { node: DiagramNode }) {
  const { role, nodeId, quorum, isFenced } = node
  return (
    <button
      type="button"
      class={`dg-box dg-${role}`}
      data-anchor={anchorOf(role, nodeId)}
      data-state={node.state}
      data-down={isDown(node) || undefined}
      aria-haspopup="dialog"
      onClick={() => onSelect({ node })}
    >
      <strong>{nodeName(node)}</strong>
      {node.rack && <small>rack {node.rack}</small>}
      <span class="dg-chips">
        {node.state !== 'running' && (
          <Tag tone={node.state === 'remote' || node.state === 'starting' ? 'plain' : 'bad'}>
            {node.state}
          </Tag>
        )}
        {isFenced && <Tag tone="warn">fenced</Tag>}
      </span>
      {role === 'broker' && <BrokerDuties nodeId={nodeId} state={state} />}
      {quorum && <QuorumDuties node={node} quorum={quorum} nodes={state.nodes} />}
    </button>
  )
}

function BrokerDuties({ nodeId, state }: { nodeId: number; state: DiagramState }) {
  const chips = state.partitions
    .filter(({ replicas }) => replicas.some((each) => each.nodeId === nodeId))
    .map((each) => [each, each.leader === nodeId] as const)
  const groupIds = state.groups
    .filter(({ coordinator }) => coordinator === nodeId)
    .map(({ groupId }) => groupId)
  return (
    <>
      <Chips
        state={state}
        chips={chips.length > MAX_CHIPS ? chips.sort((a, b) => Number(b[1]) - Number(a[1])) : chips}
      />
      {groupIds.length > 0 && <small>coordinates {groupIds.join(', ')}</small>}
    </>
  )
}

interface QuorumProps {
  readonly node: DiagramNode
  readonly quorum: QuorumRole
  readonly nodes: readonly DiagramNode[]
}

function QuorumDuties({ node, quorum, nodes }: QuorumProps) {
  const { name, epoch, votedFor } = quorum
  const isSuperseded = nodes.some((each) => (each.quorum?.epoch ?? 0) > (epoch ?? Infinity))
  return (
    <>
      <span class="dg-chips">
        {name !== 'leader' ? (
          <span class="dg-chip">{name}</span>
        ) : isSuperseded ? (
          <Tag tone="bad">stale leader</Tag>
        ) : !isReachable(node) || describeLostQuorum(nodes) ? (
          <Tag tone="bad">inactive leader</Tag>
        ) : (
          <span class="dg-chip dg-leads">★ leader</span>
        )}{' '}
        <small>epoch {epoch ?? 'unknown'}</small>
      </span>
      {votedFor !== undefined && <small>voted for {votedFor}</small>}
    </>
  )
}
