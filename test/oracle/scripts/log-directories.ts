import { ApiKey } from '../../../src/protocol/api-keys.js'
import { createTopic } from '../../support/requests/fixtures.js'
import type { Body, Session } from '../../support/requests/session.js'
import { type Script, topicName, versionsOf } from '../script.js'

const LATEST_DESCRIBE = 4

interface Replica {
  readonly path: string
  readonly isFuture: boolean
}

/** AlterReplicaLogDirs with two log directories, as far as answers tell. */
export const logDirectories: Script = {
  name: 'log-directories',
  config: { 'log.dirs': '/first,/second' },
  async run(t) {
    for (const version of versionsOf(ApiKey.AlterReplicaLogDirs)) await alter(t, version)
  },
}

async function alter(t: Session, version: number): Promise<void> {
  const name = topicName('moved', version)
  await createTopic(t, name, 2)
  const [first, second] = await pathsOf(t)
  const request = (label: string, dirs: object[]) =>
    t.request(label, ApiKey.AlterReplicaLogDirs, version, { dirs }, { unordered: true })
  const to = (path: string, partitions = [0], topic = name): object => ({
    path,
    topics: [{ name: topic, partitions }],
  })
  const [{ path: home }] = await replicasOf(t, name, 0)
  const other = home === first ? second : first
  await request('where it is', [to(home)])
  await request('to another directory', [to(other)])
  await arrival(t, name, 0, other)
  await request('and back', [to(home)])
  await arrival(t, name, 0, home)
  await request('to a directory that is not there', [to('/none')])
  await request('to one that is none', [to('')])
  await request('to its path with a slash behind', [to(`${other}/`)])
  await request('a partition that is not there', [to(other, [2])])
  await request('a topic that is not there', [to(other, [0], `${name}-none`)])
  await request('a topic that is not there to a directory that is not either', [
    to('/none', [0], `${name}-none`),
  ])
  await request('a topic with no name', [to(other, [0], '')])
  await request('a negative partition', [to(other, [-1])])
  await request('some good, some bad', [to(home, [0, 1, 2]), to('/none', [3])])
  await arrival(t, name, 1, home)
  await request('one partition to two directories', [to('/none'), to(home)])
  await request('one partition to two directories, the bad one last', [to(home), to('/none')])
  await request('one partition twice', [to(home, [0, 0])])
  await request('a directory without topics', [{ path: home, topics: [] }])
  await request('a topic without partitions', [to(home, [])])
  await request('nothing', [])
  const long = 'n'.repeat(220 - `${version}`.length) + version
  await createTopic(t, long)
  await request('a topic whose name leaves no room', [to(other, [0], long)])
  await request('the same, to a directory that is not there', [to('/none', [0], long)])
}

async function pathsOf(t: Session): Promise<readonly [string, string]> {
  const { results } = await t.requestUnrecorded(ApiKey.DescribeLogDirs, LATEST_DESCRIBE, {
    topics: [],
  })
  const [first, second] = results.map(({ logDir }: Body) => logDir)
  return [first, second]
}

async function replicasOf(
  t: Session,
  topic: string,
  partition: number,
): Promise<readonly [Replica, ...Replica[]]> {
  const topics = [{ topic, partitions: [partition] }]
  const response = await t.requestUnrecorded(ApiKey.DescribeLogDirs, LATEST_DESCRIBE, { topics })
  return replicasIn(response) as [Replica, ...Replica[]]
}

function replicasIn({ results }: Body): Replica[] {
  return results.flatMap(({ logDir, topics }: Body) =>
    topics.flatMap(({ partitions }: Body) =>
      partitions.map(({ isFutureKey }: Body) => ({ path: logDir, isFuture: isFutureKey })),
    ),
  )
}

/** Waits until the partition is in that directory alone. */
async function arrival(t: Session, topic: string, partition: number, path: string): Promise<void> {
  const topics = [{ topic, partitions: [partition] }]
  const until = (response: Body) => {
    const [replica, ...more] = replicasIn(response)
    return more.length === 0 && replica?.path === path && !replica.isFuture
  }
  await t.requestUnrecorded(ApiKey.DescribeLogDirs, LATEST_DESCRIBE, { topics }, { until })
}
