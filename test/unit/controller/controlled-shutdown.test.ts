import { t } from '#tap'
import { activeController } from './active-controller.ts'

const STOPPING = 2
const LAGGING = 3

for (const hasFailover of [false, true]) {
  const when = hasFailover ? 'after a controller failover' : 'with one controller'

  t.test(`a controlled shutdown waits for a lagging broker ${when}`, async (t) => {
    const fixture = activeController()
    for (const id of [STOPPING, LAGGING]) {
      await fixture.register(`run of ${id}`, id)
      await fixture.heartbeat(id)
    }
    const assignments = [{ partitionIndex: 0, brokerIds: [STOPPING, LAGGING] }]
    const topic = { name: 'orders', numPartitions: -1, replicationFactor: -1, configs: [] }
    await fixture.request('CreateTopics', { topics: [{ ...topic, assignments }] })
    const requestShutdown = () => fixture.heartbeat(STOPPING, { wantShutDown: true })

    t.match(await requestShutdown(), { errorCode: 0, shouldShutDown: false })
    const { topicsByName, provenance } = fixture.loader.image
    t.equal(topicsByName.get('orders')!.partitions.get(0)!.leader, LAGGING)
    const leaderChangeOffset = provenance.offset
    if (hasFailover) {
      fixture.raft.loseLeadership()
      fixture.raft.elect()
    }

    await fixture.heartbeat(LAGGING, { currentMetadataOffset: leaderChangeOffset - 1 })
    t.match(await requestShutdown(), { errorCode: 0, shouldShutDown: false })
    await fixture.heartbeat(LAGGING, { currentMetadataOffset: leaderChangeOffset })
    t.match(await requestShutdown(), { errorCode: 0, shouldShutDown: true })
  })
}
