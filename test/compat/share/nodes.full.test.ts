// @tools jdk kafka
// @weight 2
// @timeout 600

import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { ErrorCode } from '../../../src/protocol/errors.ts'
import { compileJava, kill, Scenarios } from '../../support/clients/java.ts'
import { NodeProcesses } from '../../support/node-processes.ts'
import type { Body } from '../../support/requests/session.ts'
import { request } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'
import {
  assertDeliveries,
  RECORDS,
  SHORT_TIMEOUTS,
  startMembers,
  waitForProgress,
} from './members.ts'

const PROPERTIES = {
  ...SHORT_TIMEOUTS,
  'default.replication.factor': 3,
  'offsets.topic.num.partitions': 1,
  'share.coordinator.state.topic.num.partitions': 1,
  'auto.leader.rebalance.enable': 'false',
  'broker.session.timeout.ms': 2000,
  'broker.heartbeat.interval.ms': 300,
}
const NAME = 'nodes'
/** Its leader hands the records out. */
const RECORDS_TOPIC = `${NAME}-topic`
/** Its leader is the share coordinator. */
const STATE_TOPIC = '__share_group_state'
const PREFERRED = 0
const MOVED: readonly number[] = [ErrorCode.NONE, ErrorCode.ELECTION_NOT_NEEDED]

const anyPort = (nodes: NodeProcesses): number => nodes.ports.get([...nodes.running.keys()][0]!)!

/** The node that leads the topic's only partition; undefined while none does. */
async function leaderOf(nodes: NodeProcesses, topic: string): Promise<number | undefined> {
  const { topics }: Body = await request(anyPort(nodes), ApiKey.Metadata, 9, {
    topics: [{ name: topic }],
  })
  const leaderId = topics[0].partitions[0]?.leaderId
  return nodes.running.has(leaderId) ? leaderId : undefined
}

/** Kills the leader, waits for failover, and restarts the node. */
async function killLeader(nodes: NodeProcesses, topic: string): Promise<void> {
  const id = await until(() => leaderOf(nodes, topic), `a leader of ${topic}`)
  await nodes.kill(id)
  await until(() => leaderOf(nodes, topic), `another leader of ${topic}`)
  await nodes.start(id)
}

/** Runs a preferred leader election. */
async function moveBack(nodes: NodeProcesses, topic: string): Promise<void> {
  await until(async () => {
    const { replicaElectionResults }: Body = await request(anyPort(nodes), ApiKey.ElectLeaders, 2, {
      electionType: PREFERRED,
      topicPartitions: [{ topic, partitions: [0] }],
      timeoutMs: 10_000,
    })
    // The replica may have to catch up first.
    return MOVED.includes(replicaElectionResults[0].partitionResult[0].errorCode)
  }, `${topic} to move back`)
}

t.test('members continue when the leader and the share coordinator move', async (t) => {
  const nodes = await NodeProcesses.in(temporaryDirectory(t), t, {
    roles: 'broker,controller',
    properties: PROPERTIES,
  })
  await nodes.startAll()
  const classes = await compileJava(t, 'test/compat/share')
  const bootstrap = nodes.bootstrap.join()
  const java = new Scenarios(t, classes, bootstrap, [], 'ShareMain')
  const output: string[] = []
  await java.run('work_to_do', NAME)
  const members = startMembers(t, classes, bootstrap, NAME, output)
  for (const topic of [RECORDS_TOPIC, STATE_TOPIC]) {
    await waitForProgress(output)
    await killLeader(nodes, topic)
    await waitForProgress(output)
    await moveBack(nodes, topic)
  }
  t.equal(await java.run('work_is_done', NAME), RECORDS)
  await kill(members)
  assertDeliveries(t, output)
})
