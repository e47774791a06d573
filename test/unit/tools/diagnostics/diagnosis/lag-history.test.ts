import { t } from '#tap'
import { LagHistory } from '../../../../../src/tools/diagnostics/diagnosis/evidence/lag-history.ts'

const MEMBER = {
  memberId: 'm',
  instanceId: null,
  clientId: 'c',
  clientHost: '',
  subscription: ['orders'],
  assignment: [],
}
const PLACE = { topic: 'orders', partition: 0, owner: 'm', metadata: null, leader: 1 }

/** An offset as a function of the time in seconds. */
type Offset = (seconds: number) => number

/** Returns the successive verdicts during 15 minutes. */
function verdicts(end: Offset, commit: Offset, stable = end): string {
  const history = new LagHistory()
  const all: string[] = []
  for (let s = 0; s < 900; s += 5.05) {
    const offsets = { highWatermark: end(s), lastStableOffset: stable(s), committed: commit(s) }
    const partitions = [{ ...PLACE, ...offsets, lag: end(s) - commit(s) }]
    history.add({ members: [MEMBER], partitions }, s * 1000)
    const verdict = history.growingSince ? 'growing' : 'healthy'
    if (verdict !== all.at(-1)) all.push(verdict)
  }
  return all.join(' ')
}

const steady: Offset = (s) => 100 * s
const every =
  (interval: number, offset: Offset): Offset =>
  (s) =>
    offset(s - (s % interval))

t.test('a consumer that keeps up is healthy', async (t) => {
  const rising: Offset = (s) => s * s
  const burst: Offset = (s) => (s < 100 ? 0 : 90_000)
  const draining: Offset = (s) => steady(Math.max(0, s - 100))
  const held: Offset = () => 5
  for (const interval of [1, 5, 30, 60, 120, 300]) {
    t.equal(verdicts(steady, every(interval, steady)), 'healthy', `commits every ${interval} s`)
  }
  t.equal(verdicts(rising, every(5, rising)), 'healthy', 'a rising rate')
  t.equal(verdicts(burst, every(5, draining)), 'healthy', 'a backlog that shrinks')
  t.equal(
    verdicts(steady, (s) => steady(Math.min(s, 200))),
    'healthy',
    'a pause',
  )
  t.equal(verdicts(steady, held, held), 'healthy', 'an open transaction')
})

t.test('a growth lasts as long as its cause', async (t) => {
  const slow: Offset = (s) => (s < 600 ? 60 * s : steady(s))
  t.equal(verdicts(steady, every(5, slow)), 'healthy growing healthy')
  t.equal(verdicts(steady, every(30, slow)), 'healthy growing healthy')
})
