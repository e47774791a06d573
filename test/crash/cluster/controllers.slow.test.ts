// @timeout 600

import { t } from '#tap'
import { NODES, NodeProcesses } from '../../support/node-processes.ts'
import { sameLog } from '../../support/same-log.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test('three controllers survive a kill of the active one and keep identical logs', async (t) => {
  const controllers = await NodeProcesses.in(temporaryDirectory(t), t, { roles: 'controller' })
  await controllers.startAll()
  const first = await controllers.activeSince(1)
  await controllers.kill(first.id)
  const second = await controllers.activeSince(first.epoch + 1)
  t.not(second.id, first.id)
  await controllers.start(first.id)

  const others = NODES.filter((id) => id !== second.id)
  await sameLog([second.id, ...others].map((id) => controllers.dataDirectory(id)))
  for (const each of controllers.running.values()) t.equal(await each.kill('SIGTERM'), 143)
})
