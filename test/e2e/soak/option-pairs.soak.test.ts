// @tools namespaces curl kcat
// @timeout 3600

// Starts every pair of everyday `samsa start` options on the default ports.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { type Test, t } from '#tap'
import { MAIN } from '../../support/samsa-command.ts'
import { runInSandbox } from '../../support/sandbox.ts'
import { temporaryDirectory } from '../../support/teardown.ts'

/** Each option, with a shell command that checks its effect. `out` has the startup message. */
const OPTIONS: Readonly<Record<string, string>> = {
  '--port 9093': '[[ $servers == *:9093* ]]',
  '--host 0.0.0.0': 'listens node2 $port',
  '--host node2': '[[ $servers == node2:* ]]',
  '--controller-port 9093': 'listens $host 9093',
  '--brokers 3': '[[ $servers == *,*,* ]]',
  '--brokers 2 --processes': '[[ $servers == *,* ]]',
  '--data-dir data': 'find data -name meta.properties | grep .',
  '--memory': 'test -z "$(find . -name meta.properties)"',
  '--config server.properties': 'samsa configs topic greetings --all | grep 1234567',
  'server.properties': 'samsa configs topic greetings --all | grep 1234567',
  '--set log.retention.ms=7654321': 'samsa configs topic greetings --all | grep 7654321',
  '--tls': 'grep "^security.protocol=.*SSL" "$login"',
  '--user alice': 'grep alice "$login"',
  '--console-port 9080': 'listens localhost 9080',
  '--no-console': 'test -z "$(grep "its console" out)"',
  '--schema-registry': 'listens localhost 8081 || listens $host 8081',
  '--docker-port 19092': 'listens host.docker.internal 19092',
  '--background': 'samsa status',
  '--control-port 9644': 'samsa health --control 9644',
  '--profile test': 'setting group.share.heartbeat.interval.ms 500',
  '--profile kafka': 'setting group.initial.rebalance.delay.ms 3000',
  '--profile strict':
    'client -C -t greetings -o stored -X group.id=g -d cgrp -e | grep COORDINATOR_NOT_AVAILABLE',
  '--seed orders.csv': 'samsa records orders | grep tea',
  '--clock virtual': `samsa topics create times --set message.timestamp.type=LogAppendTime
    for value in a b; do client -P -t times <<< $value; done
    samsa records times -f '%T ' | grep -Ex '([0-9]+) \\1 '`,
  '--as-version 3.9': 'client -L -d feature | grep "ApiKey Metadata (3) Versions 0..12"',
}

const PROPERTIES_FILES = ['--config server.properties', 'server.properties']
const LISTENERS = ['--host 0.0.0.0', '--host node2', '--controller-port 9093']
const SECURITY = ['--tls', '--user alice']

/** An option on the left must be rejected with any option on the right. Every other pair must work. */
const CONFLICTS: readonly (readonly [string[], string[]])[] = [
  [['--memory'], ['--data-dir data']],
  [['--console-port 9080'], ['--no-console']],
  [['--port 9093'], ['--controller-port 9093', ...PROPERTIES_FILES]],
  [PROPERTIES_FILES, [...LISTENERS, ...SECURITY]],
  [
    ['--brokers 3', '--brokers 2 --processes'],
    [...PROPERTIES_FILES, ...LISTENERS, '--docker-port 19092'],
  ],
  [
    ['--brokers 2 --processes'],
    [
      ...SECURITY,
      '--console-port 9080',
      '--control-port 9644',
      '--schema-registry',
      '--seed orders.csv',
      '--clock virtual',
    ],
  ],
]

const isConflict = (pair: readonly string[]): boolean =>
  CONFLICTS.some((sides) => sides.every((side) => pair.some((option) => side.includes(option))))

const FILES = {
  'orders.csv': 'key,value\na,tea\n',
  'server.properties': `process.roles=broker,controller
node.id=1
controller.quorum.bootstrap.servers=localhost:9093
controller.listener.names=CONTROLLER
listeners=PLAINTEXT://:9092,CONTROLLER://:9093
advertised.listeners=PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093
log.dirs=kafka-logs
offsets.topic.replication.factor=1
message.max.bytes=1234567
`,
}

/** The script's exit code if samsa does not start. */
const REJECTED = 42

const scriptOf = (pair: readonly string[], checked = pair): string => `
  samsa() { node '${MAIN}' "$@"; }
  listens() { : < /dev/tcp/$1/$2; }
  client() { kcat \${login:+-F "$(dirname "$login")/kcat.conf"} -b $SAMSA_BOOTSTRAP "$@" 2>&1; }
  setting() {
    samsa configs broker $(client -L | awk '$1 == "broker" { print $2; exit }') --all | grep -E "^$1 +$2 "
  }
  samsa start ${pair.join(' ')} > out 2> log &
  until grep -qs '^samsa is ready' out; do
    kill -0 $! 2> /dev/null || wait $! || { grep -v '^{' log; exit ${REJECTED}; }
    ((SECONDS < 60)) || { cat log; exit 1; }
    sleep 0.1
  done
  set -x
  servers=$(sed -n 's/^samsa is ready at \\([^ ]*\\),.*/\\1/p' out)
  export SAMSA_BOOTSTRAP=$(cut -d, -f1 <<< "$servers")
  IFS=: read host port <<< "$SAMSA_BOOTSTRAP"
  samsa produce greetings hello
  samsa records greetings | grep hello
  login=$(sed -n 's/.* in with //p' out)
  echo checking
  ${checked.map((option) => OPTIONS[option]).join('\n')}
`

/** Returns the names by which an error may refer to an option. */
const namesOf = (option: string): string[] => option.match(/--[a-z-]+|\S+\.properties/g)!

const options = Object.keys(OPTIONS)
const pairs = options
  .flatMap((first, index) => options.slice(index + 1).map((second) => [first, second] as const))
  .filter(([first, second]) => !namesOf(first).some((name) => namesOf(second).includes(name)))

function run(t: Test, script: string) {
  const home = temporaryDirectory(t)
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(home, name), text)
  return runInSandbox(home, ['bash', '-ec', script])
}

t.jobs = 2
for (const option of options.filter((each) => /^--(profile|clock|as-version)/.test(each))) {
  t.test(`the check of ${option} fails without the option`, async (t) => {
    const { code, stdout } = await run(t, scriptOf([], [option]))
    t.match(stdout, /^checking$/m)
    t.equal(code, 1)
  })
}

for (const pair of pairs) {
  t.test(pair.join(' '), async (t) => {
    const { code, stdout, stderr } = await run(t, scriptOf(pair))
    const isNamed = (option: string) => namesOf(option).some((name) => stdout.includes(name))
    if (isConflict(pair)) {
      t.equal(code, REJECTED, 'the pair is rejected')
      t.ok(pair.every(isNamed), `the error names both options: ${stdout}`)
    } else t.equal(code, 0, `both options work: ${(stdout + stderr).slice(-400)}`)
  })
}
