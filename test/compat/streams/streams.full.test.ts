// @tools jdk kafka
// @weight 2
// @timeout 600

import { t } from '#tap'
import { ConfigResourceType } from '../../../src/metadata/config/resource.ts'
import { bootstrapFor } from '../../support/bootstrap.ts'
import { compileJava } from '../../support/clients/java.ts'
import { unique } from '../../support/clients/kafkajs.ts'
import { until } from '../../support/until.ts'
import { Instance, waitForAssignment } from './instance.ts'
import { Shop, STATEFUL_TASKS, TASKS } from './shop.ts'
import { SHORT_TIMEOUTS } from './short-timeouts.ts'

const DELIBERATE_PROBLEMS = [/^(blocking-transaction|transaction-timed-out|disconnected-member)/]
const bootstrap = await bootstrapFor(t, SHORT_TIMEOUTS, DELIBERATE_PROBLEMS)
const classes = await compileJava(t, 'test/compat/streams')

t.test('every result is produced once while instances join, leave and are killed', async (t) => {
  const name = unique('shop')
  const shop = await Shop.open(t, bootstrap, name)
  const standbys = new Map([['streams.num.standby.replicas', '1']])
  await shop.kafka.changeConfigs(ConfigResourceType.GROUP, name, standbys)
  const start = (instance: string) => new Instance(t, { classes, bootstrap, name }, instance)
  const settle = (...instances: Instance[]) => waitForAssignment(instances, TASKS, STATEFUL_TASKS)
  const waitForOpenTransaction = () => until(() => shop.hasOpenTransaction(), 'an open transaction')

  const a = start('a')
  await settle(a)
  const [b, c] = [start('b'), start('c')]
  await settle(a, b, c)
  await waitForOpenTransaction()
  await a.crash()
  await settle(b, c)
  a.start()
  await settle(a, b, c)
  await b.leave()
  await settle(a, c)
  b.start()
  await settle(a, b, c)
  await waitForOpenTransaction()
  await Promise.all([a.crash(), c.crash()])
  await settle(b)

  await shop.close()
  await b.leave()
  t.strictSame(await shop.wrongCounts(), [])
  t.strictSame(await shop.wrongOrders(), [])
})
