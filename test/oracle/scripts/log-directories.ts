import { ApiKey } from '../../../src/protocol/api-keys.ts'
import { createTopic } from '../../support/requests/fixtures.ts'
import type { Body, Session } from '../../support/requests/session.ts'
import { type Script, topicName, versionsOf } from '../support/script.ts'

const LATEST_DESCRIBE = 4

interface Replica {
  readonly path: string
  readonly isFuture: boolean
}

/** The responses to AlterReplicaLogDirs on a broker with two log directories. */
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
  await request('to the current directory', [to(home)])
  await request('to another directory', [to(other)])
  await awaitMove(t, name, 0, other)
  await request('back to the first directory', [to(home)])
  await awaitMove(t, name, 0, home)
  await request('to an unknown directory [LOG_DIR_NOT_FOUND]', [to('/none')])
  await request('to an empty path [LOG_DIR_NOT_FOUND]', [to('')])
  await request('to a path with a trailing slash [LOG_DIR_NOT_FOUND]', [to(`${other}/`)])
  await request('an unknown partition [UNKNOWN_TOPIC_OR_PARTITION]', [to(other, [2])])
  await request('an unknown topic [UNKNOWN_TOPIC_OR_PARTITION]', [to(other, [0], `${name}-none`)])
  await request('an unknown topic to an unknown directory [LOG_DIR_NOT_FOUND]', [
    to('/none', [0], `${name}-none`),
  ])
  await request('a topic with no name [UNKNOWN_TOPIC_OR_PARTITION]', [to(other, [0], '')])
  await request('a negative partition [UNKNOWN_TOPIC_OR_PARTITION]', [to(other, [-1])])
  await request('valid and invalid entries [UNKNOWN_TOPIC_OR_PARTITION and LOG_DIR_NOT_FOUND]', [
    to(home, [0, 1, 2]),
    to('/none', [3]),
  ])
  await awaitMove(t, name, 1, home)
  await request('one partition to two directories', [to('/none'), to(home)])
  await request('one partition to two directories, the bad one last [LOG_DIR_NOT_FOUND]', [
    to(home),
    to('/none'),
  ])
  await request('one partition twice', [to(home, [0, 0])])
  await request('a directory without topics', [{ path: home, topics: [] }])
  await request('a topic without partitions', [to(home, [])])
  await request('an empty request', [])
  const long = 'n'.repeat(220 - `${version}`.length) + version
  await createTopic(t, long)
  await request('a topic name too long for the future directory [INVALID_TOPIC_EXCEPTION]', [
    to(other, [0], long),
  ])
  await request('the long name to an unknown directory [INVALID_TOPIC_EXCEPTION]', [
    to('/none', [0], long),
  ])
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

/** Waits until the partition exists only in the given directory. */
async function awaitMove(
  t: Session,
  topic: string,
  partition: number,
  path: string,
): Promise<void> {
  const topics = [{ topic, partitions: [partition] }]
  const until = (response: Body) => {
    const [replica, ...more] = replicasIn(response)
    return more.length === 0 && replica?.path === path && !replica.isFuture
  }
  await t.requestUnrecorded(ApiKey.DescribeLogDirs, LATEST_DESCRIBE, { topics }, { until })
}
