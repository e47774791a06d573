import { t } from '#tap'
import { checkVolumes } from '../../../../../src/tools/cli/start/image/volumes.ts'
import { assertMatch } from '../../../../support/assert-match.ts'

const OWN = '/var/lib/samsa/data'

/** Checks the volumes of a container in which the given paths belong to root. */
const check = (directories: string[], mounts: string[], ofRoot: string[] = []): string[] =>
  checkVolumes(directories, ['/', OWN, ...mounts], (path) =>
    ofRoot.includes(path) ? { path, isReadOnly: false, owner: 0, user: 1000 } : undefined,
  )

t.test('volumes that hold a data directory cause no warning', async (t) => {
  t.strictSame(check([OWN], ['/etc/kafka/secrets']), [])
  t.strictSame(check(['/kafka/kafka-logs'], ['/kafka']), [])
  t.strictSame(check(['/bitnami/kafka/data'], ['/bitnami']), [])
})

t.test('an unused volume is reported with its remedy', async (t) => {
  assertMatch(t, check([OWN], ['/kafka'], ['/kafka']), [
    /NOT stored in the volume at \/kafka, but in \/var\/lib\/samsa\/data: .*user: '0'/,
  ])
  assertMatch(t, check(['/tmp/kafka-logs-1'], ['/var/lib/kafka/data', '/tmp/kafka-logs']), [
    /KAFKA_LOG_DIRS=\/var\/lib\/kafka\/data$/,
    /volume at \/tmp\/kafka-logs,/,
  ])
  assertMatch(t, check([OWN], ['/var/lib/samsa']), [/KAFKA_LOG_DIRS=\/var\/lib\/samsa\/logs$/])
})

t.test('a node needs one writable directory', async (t) => {
  assertMatch(t, check(['/a', '/b'], [], ['/b']), [/Cannot store data in \/b/])
  t.throws(
    () => check(['/a'], [], ['/a']),
    /user 1000 cannot write to \/a, which belongs to user 0/,
  )
})
