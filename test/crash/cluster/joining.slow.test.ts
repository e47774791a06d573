// @timeout 600

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { t } from '#tap'
import { ApiKey } from '../../../src/protocol/api-keys.ts'
import type { CreateTopicsResponse } from '../../../src/protocol/schema/create-topics.ts'
import type { DescribeQuorumResponse } from '../../../src/protocol/schema/describe-quorum.ts'
import { assertMatch } from '../../support/assert-match.ts'
import { freePorts } from '../../support/ports.ts'
import { request, Samsa } from '../../support/samsa-command.ts'
import { temporaryDirectory } from '../../support/teardown.ts'
import { until } from '../../support/until.ts'

const IDS = [1, 2, 3]
const CLUSTER_ID = 'c2Ftc2EtdGVzdC1jbHVzdA'
const READY_TIMEOUT_MS = 90_000
const QUORUM = {
  topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
}

t.test('two nodes join a standalone node and continue without it', async (t) => {
  const directory = temporaryDirectory(t)
  const ports = await freePorts(2 * IDS.length)
  const [brokerPorts, controllerPorts] = [ports.slice(0, 3), ports.slice(3)]
  const nodes = IDS.map((id, index) => {
    const settings = {
      'process.roles': 'broker,controller',
      'node.id': id,
      'controller.listener.names': 'CONTROLLER',
      listeners: `PLAINTEXT://127.0.0.1:${brokerPorts[index]},CONTROLLER://127.0.0.1:${controllerPorts[index]}`,
      'controller.quorum.bootstrap.servers': `127.0.0.1:${controllerPorts[0]}`,
      'controller.quorum.auto.join.enable': true,
      'log.dirs': join(directory, `${id}`),
    }
    const lines = Object.entries(settings).map(([name, value]) => `${name}=${value}\n`)
    writeFileSync(join(directory, `${id}.properties`), lines.join(''))
    const args = ['start', '--config', `${id}.properties`, '--cluster-id', CLUSTER_ID]
    return new Samsa(t, directory, args)
  })
  await Promise.all(nodes.map((node) => node.ready(READY_TIMEOUT_MS)))
  const quorumOf = async (port: number) => {
    const response = (await request(port, ApiKey.DescribeQuorum, 2, QUORUM)) as unknown
    return (response as DescribeQuorumResponse).topics[0]!.partitions[0]!
  }
  const hasJoined = async () => (await quorumOf(brokerPorts[0]!)).currentVoters.length === 3
  await until(hasJoined, 'three voters')
  // The leader lists new voters before they have replicated the voter set.
  const logEndOffsets = async () =>
    (await quorumOf(brokerPorts[0]!)).currentVoters.map(({ logEndOffset }) => logEndOffset)
  const joinedBy = Math.max(...(await logEndOffsets()))
  await until(async () => Math.min(...(await logEndOffsets())) >= joinedBy, 'voter set replication')
  t.equal((await quorumOf(brokerPorts[0]!)).leaderId, 1)

  await nodes[0]!.kill('SIGKILL')
  const topic = { name: 'a', numPartitions: 1, replicationFactor: 1, assignments: [], configs: [] }
  const created = await request(brokerPorts[1]!, ApiKey.CreateTopics, 7, {
    topics: [topic],
    timeoutMs: 30_000,
  })
  assertMatch(t, (created as unknown as CreateTopicsResponse).topics, [{ name: 'a', errorCode: 0 }])
  t.not((await quorumOf(brokerPorts[1]!)).leaderId, 1)
})
