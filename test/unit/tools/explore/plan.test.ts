import { t } from '#tap'
import { type ExploreOptions, explore } from '../../../../src/index.ts'
import {
  describePlan,
  parsePlan,
  parseSelector,
  planId,
} from '../../../../src/tools/explore/planning/plan.ts'

t.test('replay ids keep their meaning', async (t) => {
  for (const [id, description] of Object.entries({
    'kill-after:OffsetCommit:a.b-c_d:2': 'kill the service just after OffsetCommit 2 for a.b-c_d',
    'outage:Fetch::3:2000ms': 'close all connections for 2 s at the Fetch of record 3',
    'partitions+hold:orders:0':
      'triple the number of partitions, then hold back orders-0 while other partitions flow',
    'error:OffsetCommit::1': 'return NOT_COORDINATOR for OffsetCommit 1',
    'error:JoinGroup::1:COORDINATOR_NOT_AVAILABLE':
      'return COORDINATOR_NOT_AVAILABLE for JoinGroup 1',
    'split:Fetch::7:2000ms': 'deliver only 7 records of all consumed topics at first',
    'tombstone:orders': 'add a tombstone to orders',
  })) {
    t.equal(planId(parsePlan(id)), id)
    t.equal(describePlan(parsePlan(id)), description)
  }
})

t.test('invalid ids are rejected', async (t) => {
  const ids = [
    '',
    'hold',
    'tombstone:a:1',
    'evict:Metadata::1',
    'error:Fetch::1:NOT_COORDINATOR',
    'slow:JoinGroup::1:NOT_COORDINATOR',
    'evict:Fetch::0',
    'kill-at-commit:Fetch::1',
  ]
  for (const id of [...ids, 'constructor:Fetch::1', 'partitions+']) {
    t.throws(() => parsePlan(id), /Invalid disturbance/, id)
  }
  t.throws(
    () => parsePlan('error:Fetch::1:NONE'),
    /the errors of Fetch are NOT_LEADER_OR_FOLLOWER, /,
  )
})

t.test('invalid options are rejected before anything starts', async (t) => {
  for (const [options, message] of [
    [{}, /^test must be/],
    [{ test: [] }, /^test must be/],
    [{ test: 'true', run: ' ' }, /^run must be/],
    [{ test: 'true', budget: 0 }, /^budget must be/],
    [{ test: 'true', timeout: 'soon' }, /^Invalid duration/],
    [{ test: 'true', cwd: 'no-such-directory' }, /^cwd must be a directory/],
    [{ test: 'true', port: 65_536 }, /^port must be/],
    [{ test: 'true', skip: ['kil'] }, /^Unknown disturbance 'kil'/],
    [{ test: 'true', only: ['error:produce'] }, /^Unknown disturbance/],
    [{ test: 'true', config: { listeners: '' } }, /^Cannot set listeners/],
    [{ test: 'true', replay: 'partitions', keepGoing: true }, /^A replay runs one/],
    [{ test: 'true', replay: 'partitions', quick: true }, /^A replay runs one/],
    [{ test: 'true', only: ['poison'] }, /without --poison-records/],
    [{ test: 'true', vary: true }, /^Unknown option vary/],
  ] as const) {
    await t.rejects(explore(options as ExploreOptions), { name: 'TypeError', message })
  }
})

t.test('a selector names a kind, a family, an API or the start of an id', async (t) => {
  const id = 'kill-after:EndTxn::12+error-after:Produce:a:1'
  const selects = (text: string) => parseSelector(text)(parsePlan(id))
  for (const each of ['kill', 'error-after', 'Produce', 'kill-after:EndTxn', id])
    t.ok(selects(each), each)
  for (const each of ['stop', 'error', 'Fetch', 'kill-after:EndTxn::1'])
    t.notOk(selects(each), each)
})
