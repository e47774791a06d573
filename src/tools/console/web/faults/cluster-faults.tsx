import type { ClusterFault } from '../../cluster/faults.ts'
import { Tag } from '../components/display.tsx'
import { linkTo } from '../location.ts'

interface FaultsProps {
  readonly faults: readonly ClusterFault[]
}

/** Lists the stopped and paused brokers, the network faults and the injected faults. */
export const ClusterFaults = ({ faults }: FaultsProps) =>
  faults.length === 0 ? null : (
    <p class="cluster-faults" role="status">
      {faults.map(({ text }) => text).join(' ')}{' '}
      {faults.some(({ kind }) => kind === 'injected') ? (
        <a href={linkTo(['faults'])}>Manage faults</a>
      ) : (
        <a href={linkTo(['faults', 'brokers'])}>Manage brokers</a>
      )}
    </p>
  )

/** Labels a node with its faults, or else with `otherwise`. */
export function NodeState({
  faults,
  nodeId,
  otherwise,
}: FaultsProps & { readonly nodeId: number; readonly otherwise?: string | false }) {
  const kinds = faults.filter((each) => each.nodeId === nodeId).map(({ kind }) => kind)
  if (kinds.length > 0) return <Tag tone="bad">{kinds.join(', ')}</Tag>
  return otherwise ? <Tag tone="good">{otherwise}</Tag> : null
}
