import t from 'tap'
import { describePlan, parsePlan, planId } from '../../../src/explore/plan.js'
import { type ExploreOptions, explore } from '../../../src/index.js'

t.test('replay ids keep their meaning', async (t) => {
  for (const [id, description] of Object.entries({
    'kill-after:OffsetCommit:a.b-c_d:2': 'kill the service just after OffsetCommit 2 for a.b-c_d',
    'outage:Fetch::3:2000ms': 'close all connections for 2 s at the Fetch of record 3',
    'partitions+hold:orders:0':
      'triple the number of partitions, then hold back orders-0 while other partitions flow',
    'tombstone:orders': 'add a tombstone to orders',
  })) {
    t.equal(planId(parsePlan(id)), id)
    t.equal(describePlan(parsePlan(id)), description)
  }
})

t.test('invalid ids are rejected', async (t) => {
  const ids = ['', 'hold', 'tombstone:a:1', 'evict:Metadata::1', 'error:Fetch::1', 'evict:Fetch::0']
  for (const id of [...ids, 'constructor:Fetch::1', 'partitions+']) {
    t.throws(() => parsePlan(id), /Invalid disturbance/, id)
  }
})

t.test('invalid options are rejected before anything starts', async (t) => {
  for (const [options, message] of [
    [{}, /^test must be/],
    [{ test: [] }, /^test must be/],
    [{ test: 'true', run: ' ' }, /^run must be/],
    [{ test: 'true', budget: 0 }, /^budget must be/],
    [{ test: 'true', timeout: 'soon' }, /^Invalid duration/],
    [{ test: 'true', cwd: 'no-such-directory' }, /^cwd must be a directory/],
    [{ test: 'true', vary: true }, /^Unknown option vary/],
  ] as const) {
    await t.rejects(explore(options as ExploreOptions), { name: 'TypeError', message })
  }
})
