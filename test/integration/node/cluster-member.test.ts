import fs from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { startBroker, startCluster } from '../../support/full-waits.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

t.test("a cluster's node cannot start as a single broker", async (t) => {
  const directory = temporaryDirectory(t)
  await (await startCluster({ brokers: 1, directory })).close()
  for (const name of ['broker-0', 'controller-3000']) {
    await t.rejects(startBroker({ directory: join(directory, name) }), /--brokers 1 --data-dir/)
  }
  await t.resolves((await startCluster({ brokers: 1, directory })).close())
})

t.test("a single broker restarts in a directory that is named like a cluster's", async (t) => {
  const parent = temporaryDirectory(t)
  fs.mkdirSync(join(parent, 'controller-3000'))
  const directory = join(parent, 'broker-1')
  await (await startBroker({ directory })).close()
  await t.resolves((await startBroker({ directory })).close())
})
