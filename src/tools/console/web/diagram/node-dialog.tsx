import type { DiagramNode, DiagramState } from '../../diagram/model.ts'
import { post } from '../api.ts'
import { Dialog } from '../components/dialog.tsx'

type Action = readonly [label: string, effect: string, run: () => Promise<unknown>]

const ROLES = {
  broker: 'A broker stores replicas of partitions, and serves producers and consumers.',
  controller:
    'The controllers replicate the metadata log and elect one leader, the active controller. It elects the partition leaders.',
}

export const nodeName = ({ role, nodeId }: DiagramNode): string =>
  `${role === 'broker' ? 'Broker' : 'Controller'} ${nodeId}`

interface NodeDialogProps {
  readonly node: DiagramNode
  readonly controls: DiagramState['controls']
  /** Receives an action in progress, which cannot complete while the cluster is paused. */
  readonly onAction: (action: Promise<unknown>) => void
  readonly onClose: () => void
}

export function NodeDialog({ node, controls, onAction, onClose }: NodeDialogProps) {
  const logEndOffset = node.quorum?.logEndOffset
  return (
    <Dialog title={`${nodeName(node)}: ${node.state}`} onClose={onClose}>
      <p class="explained">
        {ROLES[node.role]}
        {logEndOffset !== undefined && ` This controller's log ends at offset ${logEndOffset}.`}
        {node.state === 'remote' &&
          ' This node runs in another process, so its logs are unknown and it cannot be controlled here.'}
      </p>
      {actionsOf(node, controls).map(([label, effect, run]) => (
        <p key={label} class="dg-action">
          <button type="button" onClick={() => onAction(run())}>
            {label}
          </button>
          {effect}
        </p>
      ))}
    </Dialog>
  )
}

function actionsOf(
  { role, nodeId, state }: DiagramNode,
  controls: DiagramState['controls'],
): readonly Action[] {
  if (controls === 'none' || state === 'remote') return []
  const restart = 'Shuts down cleanly, and starts again with its data.'
  if (controls === 'restart') return [['Restart', restart, () => post('/restart')]]
  const send = (action: string) => () =>
    post(`${role === 'broker' ? '/brokers' : 'api/cluster/controllers'}/${nodeId}/${action}`)
  const heal: Action = [
    'Heal',
    'Removes the network faults of all nodes.',
    () => post('/network/heal'),
  ]
  if (state === 'stopped' || state === 'killed')
    return [['Start', 'Starts with its data, and catches up.', send('start')], heal]
  if (state === 'starting') return [heal]
  if (state === 'paused') return [['Resume', 'Resumes its network traffic.', send('resume')]]
  const stops: readonly Action[] = [
    ['Stop', 'Hands over its leadership, then shuts down.', send('stop')],
    ['Kill', 'Stops without notice. The other nodes react after a timeout.', send('kill')],
  ]
  if (state === 'isolated') return [...stops, heal]
  return [
    ...stops,
    [
      'Isolate',
      'Blocks its traffic with the other nodes, but not with clients.',
      () => post('/network/isolate', { nodeId }),
    ],
    ['Restart', restart, () => send('stop')().then(send('start'))],
  ]
}
