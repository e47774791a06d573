import { t } from '#tap'
import { seededRandom } from '../../../../src/env/random.ts'
import { SimulatedMachine } from '../../../support/storage/simulated-machine.ts'
import { logConfig, namesIn, TOPIC_ID } from '../../../support/storage/storage-fixture.ts'

t.test('empty logs get their directories and checkpoint entries in the background', async (t) => {
  const machine = new SimulatedMachine(seededRandom(1))
  const { manager, disk } = await machine.boot({})
  t.teardown(() => machine.finish(manager.close()))
  for (const partition of [0, 1]) {
    const options = { topicId: TOPIC_ID, config: logConfig() }
    manager.createDirectory(manager.getOrCreateLog({ topic: 'pets', partition }, options))
    await machine.wait(100)
    t.ok(namesIn(disk, '/data').includes(`pets-${partition}`))
    const checkpoint = disk.readFile('/data/replication-offset-checkpoint')
    t.match(String(checkpoint), new RegExp(`^pets ${partition} 0$`, 'm'))
  }
})
