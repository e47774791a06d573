import { Tag, type Tone } from '../components/display.tsx'

const TONES: Readonly<Record<string, Tone>> = {
  Stable: 'good',
  PreparingRebalance: 'warn',
  CompletingRebalance: 'warn',
  Assigning: 'warn',
  Reconciling: 'warn',
  Dead: 'bad',
}
const MEANINGS: Readonly<Record<string, string>> = {
  Stable: 'all members have their assignment',
  Empty: 'the group has no members',
  PreparingRebalance: 'waiting for all members to rejoin',
  CompletingRebalance: 'waiting for the group leader to assign partitions',
  Assigning: 'computing a new target assignment',
  Reconciling: 'members are converging on the target assignment',
  Dead: 'the group does not exist',
}

/** Shows Kafka's name for a group state with an explanation. */
export const GroupState = ({ state, long }: { state: string; long?: boolean }) => (
  <span title={MEANINGS[state]}>
    <Tag tone={TONES[state] ?? 'plain'}>{state || 'unknown'}</Tag>
    {long && MEANINGS[state] && <small> {MEANINGS[state]}</small>}
  </span>
)
