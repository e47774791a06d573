import { t } from '#tap'
import { FetcherSession } from '../../../../src/broker/replication/fetcher-session.ts'
import { ErrorCode } from '../../../../src/protocol/errors.ts'

const TOPIC_ID = 'ESIzRFVmd4iZqrvM3e7_EA'

/** Creates a session. `next` returns its id and epoch, fetch positions and forgotten partitions. */
function sessionFor() {
  const session = new FetcherSession()
  const setPosition = (partition: number, fetchOffset: number): void => {
    const position = { logStartOffset: 0, currentLeaderEpoch: 0, lastFetchedEpoch: 0 }
    session.add(`${partition}`, { topicId: TOPIC_ID, partition, fetchOffset, ...position })
  }
  const next = () => {
    const { sessionId, sessionEpoch, topics, forgottenTopicsData } = session.next(1000)
    const positions = topics.flatMap(({ partitions }) =>
      partitions.map(({ partition, fetchOffset }) => [partition, fetchOffset]),
    )
    const forgotten = forgottenTopicsData!.flatMap(({ partitions }) => partitions)
    return [[sessionId, sessionEpoch], positions, forgotten]
  }
  const respond = (errorCode: ErrorCode = ErrorCode.NONE, sessionId = 7) =>
    session.handleResponse({ errorCode, sessionId })
  return { session, setPosition, next, respond }
}

t.test('only changed partitions are sent', async (t) => {
  const { session, setPosition, next, respond } = sessionFor()
  for (const partition of [0, 1, 2]) setPosition(partition, 5)
  t.strictSame(next(), [
    [0, 0],
    [
      [0, 5],
      [1, 5],
      [2, 5],
    ],
    [],
  ])
  t.ok(respond())
  setPosition(0, 5)
  setPosition(1, 6)
  session.remove('2')
  t.strictSame(next(), [[7, 1], [[1, 6]], [2]])
  t.ok(respond())
  session.remove('1')
  setPosition(1, 6)
  t.strictSame(next(), [[7, 2], [[1, 6]], []], 'removed and added again')
})

t.test('a position that changed after the request was sent ignores the response', async (t) => {
  const { session, setPosition, next } = sessionFor()
  setPosition(0, 5)
  next()
  t.equal(session.sentPosition('0')?.fetchOffset, 5)
  setPosition(0, 3)
  t.equal(session.sentPosition('0'), undefined)
  t.equal(session.sentPosition('1'), undefined)
})

t.test('a full fetch is sent when the session is lost or absent', async (t) => {
  const { session, setPosition, next, respond } = sessionFor()
  setPosition(0, 5)
  next()
  respond()
  session.reset()
  t.strictSame(next(), [[7, 0], [[0, 5]], []], 'the full fetch closes the old session')
  t.notOk(respond(ErrorCode.FETCH_SESSION_ID_NOT_FOUND))
  t.strictSame(next(), [[0, 0], [[0, 5]], []])
  t.ok(respond(ErrorCode.NONE, 0))
  t.strictSame(next(), [[0, 0], [[0, 5]], []])
})
