// The external tools that a test file can name in its `// @tools` line, and their installers.
import { spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import kafkaReleases from '../../test/support/apache-kafka/releases.json' with { type: 'json' }
import { NODE_VERSION } from '../release/platforms.ts'

/** Runs a command where every port is free. A file with the tool `sandbox` runs in it as a whole. */
export const SANDBOX = 'test/support/sandbox.sh'

const sudo = process.getuid?.() === 0 ? '' : 'sudo '
const cache = join(homedir(), '.cache')
const kafkaHome = (release: string): string => join(cache, `samsa-test-kafka-${release}`)
const kafkaLegacyHome = process.env.KAFKA_LEGACY_HOME ?? join(cache, 'kafka-clients-0.9.0.1')
const pythonHome = process.env.SAMSA_TEST_VENV ?? join(cache, 'samsa-test-python')
const kafkaPythonHome =
  process.env.SAMSA_TEST_KAFKA_PYTHON_VENV ?? join(cache, 'samsa-test-kafka-python')
const protocHome = process.env.SAMSA_TEST_PROTOC_VENV ?? join(cache, 'samsa-test-protoc')
const connectHome = process.env.SAMSA_TEST_CONNECT ?? join(cache, 'kafka-connect-4.3.1')
const kafkaSuiteHome = process.env.SAMSA_TEST_KAFKA_SUITE ?? join(cache, 'samsa-test-kafka-suite')
const avroHome = process.env.SAMSA_TEST_AVRO ?? join(cache, 'apache-avro-1.12.2')
const containersHome = process.env.SAMSA_TEST_CONTAINERS ?? join(cache, 'samsa-containers')
const wineHome = process.env.SAMSA_TEST_WINE ?? join(cache, 'samsa-test-wine')
const platformatic = 'test/compat/platformatic/client'
const confluentNodeHome = process.env.SAMSA_TEST_CONFLUENT_NODE ?? join(cache, 'samsa-test-node')
const registryPythonHome =
  process.env.SAMSA_TEST_REGISTRY_VENV ?? join(cache, 'samsa-test-registry-python')
const faustHome = join(cache, 'samsa-test-faust')
const serializersHome = join(cache, 'samsa-test-serializers')
const registryNodeHome =
  process.env.SAMSA_TEST_REGISTRY_NODE ?? join(cache, 'samsa-test-registry-node')
const confluentJavaHome =
  process.env.SAMSA_TEST_CONFLUENT_JAVA ?? join(cache, 'confluent-java-client-8.3.1')
const mskIamHome = process.env.SAMSA_TEST_MSK_IAM ?? join(cache, 'samsa-test-msk-iam')
const runtimesHome = process.env.SAMSA_TEST_RUNTIMES ?? join(cache, 'samsa-test-runtimes')
const lintersHome = join(cache, 'samsa-test-linters')
const frameworksHome = join(cache, 'samsa-test-frameworks')
const uvHome = join(cache, 'samsa-test-uv')
const gradleHome = join(cache, 'samsa-test-gradle')
const confluentNode = join(confluentNodeHome, 'node_modules/@confluentinc/kafka-javascript')

const CHROMIUM_PATHS: Partial<Record<NodeJS.Platform, string>> = {
  darwin: '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
  win32: 'C:/Program Files/Google/Chrome/Application/chrome.exe',
}
const chromium = CHROMIUM_PATHS[process.platform] ?? '/usr/bin/chromium'

/** Environment variables that locate and configure the tools for the tests. */
export const toolEnvironment = {
  KAFKA_LEGACY_HOME: kafkaLegacyHome,
  SAMSA_TEST_PYTHON: join(pythonHome, 'bin/python'),
  SAMSA_TEST_KAFKA_PYTHON: join(kafkaPythonHome, 'bin/python'),
  SAMSA_TEST_FAUST: join(faustHome, 'bin/python'),
  SAMSA_TEST_PROTOC: join(protocHome, 'bin/python'),
  SAMSA_TEST_CONFLUENT_NODE: confluentNodeHome,
  SAMSA_TEST_REGISTRY_PYTHON: join(registryPythonHome, 'bin/python'),
  SAMSA_TEST_SERIALIZERS: join(serializersHome, 'bin/python'),
  SAMSA_TEST_REGISTRY_NODE: registryNodeHome,
  SAMSA_TEST_CONFLUENT_JAVA: confluentJavaHome,
  SAMSA_TEST_CONNECT: connectHome,
  SAMSA_TEST_KAFKA_SUITE: kafkaSuiteHome,
  SAMSA_TEST_MSK_IAM: mskIamHome,
  SAMSA_TEST_AVRO: avroHome,
  SAMSA_TEST_RUNTIMES: runtimesHome,
  SAMSA_TEST_CONTAINERS: containersHome,
  SAMSA_TEST_LINTERS: lintersHome,
  SAMSA_TEST_FRAMEWORKS: frameworksHome,
  SAMSA_TEST_UV: join(uvHome, 'bin'),
  SAMSA_TEST_GRADLE: join(gradleHome, 'bin'),
  SAMSA_TEST_WINE: wineHome,
  SAMSA_TEST_CARGO: join(cache, 'samsa-test-cargo'),
  SAMSA_TEST_CHROMIUM: process.env.SAMSA_TEST_CHROMIUM ?? chromium,
  // argLine applies to the JVMs that run the tests.
  MAVEN_OPTS: `-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -DargLine=-XX:TieredStopAtLevel=1 ${process.env.MAVEN_OPTS ?? ''}`,
}

/** Returns the environment of a test process. Apache Kafka is the previous release, unless `latest-kafka` is named. */
export function environmentFor(names: readonly ToolName[]): NodeJS.ProcessEnv {
  const release = names.includes('latest-kafka') ? kafkaReleases.latest : kafkaReleases.previous
  return {
    ...toolEnvironment,
    SAMSA_TEST_KAFKA: release,
    KAFKA_HOME: kafkaHome(release),
    // Node reads these certificates at every start, which can take longer than a command does.
    ...(!names.includes('npm') && { NODE_EXTRA_CA_CERTS: undefined }),
  }
}

interface Tool {
  /** The names of the tools that it needs in order to run. */
  readonly needs?: readonly string[]
  /** The names of the tools that its installation needs. */
  readonly installer?: readonly string[]
  readonly present: () => boolean
  /** Shell commands. */
  readonly install: readonly string[]
}

const succeeds = (command: string): boolean =>
  spawnSync('bash', ['-c', command], { stdio: 'ignore' }).status === 0

const aptInstall = (names: string): string[] => [
  `${sudo}apt-get update -q`,
  `${sudo}apt-get install -qy ${names}`,
]

/** A virtual environment with the packages of a requirements.txt. Its copy there makes a change install them again. */
function pythonPackages(requirements: string, home: string): Tool {
  const copy = join(home, requirements.replaceAll('/', '-'))
  return {
    installer: ['python'],
    present: () => succeeds(`cmp '${requirements}' '${copy}'`),
    install: [
      `python3 -m venv '${home}'`,
      `'${home}/bin/python' -m pip install -q -r ${requirements}`,
      `cp ${requirements} '${copy}'`,
    ],
  }
}

const namespaces: Tool = {
  present: () => succeeds(`${SANDBOX} true`),
  install: aptInstall('iproute2 procps util-linux'),
}

/** The jars of a pom.xml. The file `done` is a copy of it, so that a change downloads them again. */
const packages = (pom: string, home: string, flags = ''): Tool => ({
  needs: ['java'],
  installer: ['maven'],
  present: () => succeeds(`cmp '${pom}' '${home}/done'`),
  install: [
    `rm -f '${home}'/*.jar '${home}'/*.jsa`,
    `mvn -q -B -f ${pom} dependency:copy-dependencies -DoutputDirectory='${home}' ${flags}`,
    `cp ${pom} '${home}/done'`,
  ],
})

const kafkaPackages = (release: string): Tool =>
  packages('test/support/apache-kafka/pom.xml', kafkaHome(release), `-Dkafka.version=${release}`)

const tools = {
  // The tests use its registry.
  npm: { present: () => true, install: [] },
  curl: {
    present: () => succeeds('curl --json x --version'),
    install: aptInstall('curl'),
  },
  make: {
    present: () => succeeds('command -v make'),
    install: aptInstall('make'),
  },
  jq: {
    present: () => succeeds('command -v jq'),
    install: aptInstall('jq'),
  },
  namespaces,
  sandbox: namespaces,
  kcat: {
    present: () => succeeds('command -v kcat'),
    install: aptInstall('kcat'),
  },
  tshark: {
    present: () => succeeds('command -v tshark'),
    install: [
      `${sudo}apt-get update -q`,
      `${sudo}DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends tshark`,
    ],
  },
  wine: {
    present: () => existsSync(join(wineHome, `done-${NODE_VERSION}`)),
    install: [
      `${sudo}apt-get update -q`,
      `${sudo}apt-get install -qy --no-install-recommends debian-archive-keyring mmdebstrap patchelf`,
      `sh scripts/test/install-windows-node.sh '${wineHome}' ${NODE_VERSION}`,
    ],
  },
  chromium: {
    present: () => existsSync(toolEnvironment.SAMSA_TEST_CHROMIUM),
    install: aptInstall('chromium'),
  },
  firefox: {
    present: () => succeeds('command -v firefox-esr || command -v firefox'),
    install: aptInstall('--no-install-recommends firefox-esr'),
  },
  java: {
    present: () => succeeds('command -v java'),
    install: aptInstall('default-jre-headless'),
  },
  jdk: {
    present: () => succeeds('command -v javac'),
    install: aptInstall('default-jdk-headless'),
  },
  maven: {
    present: () => succeeds('command -v mvn'),
    install: aptInstall('maven'),
  },
  kafka: kafkaPackages(kafkaReleases.previous),
  'latest-kafka': kafkaPackages(kafkaReleases.latest),
  'kafka-clients-0.9': packages('test/compat/java-legacy/pom.xml', kafkaLegacyHome),
  'kafka-test-jars': packages('test/compat/kafka-suite/pom.xml', kafkaSuiteHome),
  avro: packages('test/compat/avro/pom.xml', avroHome),
  python: {
    present: () => succeeds('python3 -m venv --help'),
    install: aptInstall('python3 python3-venv'),
  },
  'confluent-kafka': pythonPackages('test/compat/confluent/requirements.txt', pythonHome),
  aiokafka: pythonPackages('test/compat/test-api/requirements.txt', pythonHome),
  faust: pythonPackages('test/compat/production/requirements.txt', faustHome),
  'kafka-python': pythonPackages('test/compat/kafka-python/requirements.txt', kafkaPythonHome),
  protoc: pythonPackages('test/compat/protoc/requirements.txt', protocHome),
  'python-codecs': pythonPackages('test/compat/random-records/requirements.txt', serializersHome),
  'kafka-connect': packages('test/compat/connect/pom.xml', connectHome),
  'spring-boot': packages('test/compat/client-settings/pom.xml', join(frameworksHome, 'java')),
  nestjs: {
    present: () => existsSync(join(frameworksHome, 'node/package/index.d.ts')),
    // Only its type declarations are read.
    install: [
      `mkdir -p '${frameworksHome}/node'`,
      `cd '${frameworksHome}/node' && tar xzf "$(npm pack --silent @nestjs/microservices@11.2.12)"`,
    ],
  },
  cargo: {
    present: () => succeeds('cargo --version && command -v c++ && command -v make'),
    install: aptInstall('cargo g++ make'),
  },
  go: {
    // Older releases cannot read go.mod. These download the toolchain that it requires.
    present: () => succeeds(`go version | grep -Eq 'go(1\\.(2[4-9]|[3-9][0-9])|[2-9])'`),
    install: aptInstall('golang-go'),
  },
  'python-linters': pythonPackages(
    'test/packaging/kits/linters/requirements.txt',
    join(lintersHome, 'python'),
  ),
  checkstyle: packages('test/packaging/kits/linters/pom.xml', join(lintersHome, 'java')),
  uv: {
    installer: ['python'],
    present: () => existsSync(join(uvHome, 'bin/uv')) || succeeds('command -v uv'),
    install: [`python3 -m venv '${uvHome}'`, `'${uvHome}/bin/pip' install -q uv==0.14.0`],
  },
  gradle: {
    present: () =>
      existsSync(join(gradleHome, 'bin/gradle')) ||
      succeeds(`gradle --version | grep -Eq '^Gradle ([89]|[1-9][0-9])'`),
    // Debian's Gradle 4 predates JUnit 5.
    install: [`micromamba create -qy -p '${gradleHome}' -c conda-forge --no-deps gradle=9.3.1`],
  },
  zsh: {
    present: () => succeeds('command -v zsh'),
    install: aptInstall('zsh'),
  },
  fish: {
    present: () => succeeds('command -v fish'),
    install: aptInstall('fish'),
  },
  'qemu-arm64': {
    present: () =>
      succeeds(
        'qemu-aarch64 -L /usr/aarch64-linux-gnu --version && test -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6',
      ),
    install: aptInstall('qemu-user libc6-arm64-cross libstdc++6-arm64-cross'),
  },
  containers: {
    present: () => existsSync(join(containersHome, 'done')) || succeeds('docker info'),
    install: [`bash test/packaging/containers/setup '${containersHome}'`],
  },
  'confluent-javascript': {
    present: () => succeeds(`'${process.execPath}' -e "require('${confluentNode}')"`),
    // Its binary is downloaded from GitHub, or built if GitHub is unreachable.
    install: [
      `mkdir -p '${confluentNodeHome}'`,
      `cp test/compat/confluent-node/packages/package*.json '${confluentNodeHome}'`,
      `npm ci --prefix '${confluentNodeHome}' --ignore-scripts --no-audit --no-fund`,
      `cd '${confluentNode}' && npx node-pre-gyp install || (` +
        `${sudo}apt-get update -q && ` +
        `${sudo}apt-get install -qy build-essential python3 libcurl4-openssl-dev libsasl2-dev ` +
        'libssl-dev libzstd-dev zlib1g-dev && ' +
        `npm_config_nodedir='${join(process.execPath, '../..')}' CKJS_LINKING=dynamic ` +
        'npx node-pre-gyp install --build-from-source)',
    ],
  },
  'confluent-serializers': pythonPackages(
    'test/compat/schema-registry/python/requirements.txt',
    registryPythonHome,
  ),
  'node-registry-clients': {
    present: () => existsSync(join(registryNodeHome, 'done')),
    install: [
      `mkdir -p '${registryNodeHome}'`,
      `cp test/compat/schema-registry/node/packages/package*.json '${registryNodeHome}'`,
      `npm ci --prefix '${registryNodeHome}' --ignore-scripts --no-audit --no-fund`,
      `touch '${registryNodeHome}/done'`,
    ],
  },
  'confluent-java': packages('test/compat/schema-registry/java/pom.xml', confluentJavaHome),
  'msk-iam-java': packages('test/compat/msk-iam/pom.xml', join(mskIamHome, 'java')),
  'msk-iam-node': {
    present: () =>
      succeeds(`cmp test/compat/msk-iam/packages/package-lock.json '${mskIamHome}/node/done'`),
    install: [
      `mkdir -p '${mskIamHome}/node'`,
      `cp test/compat/msk-iam/packages/package*.json '${mskIamHome}/node'`,
      `npm ci --prefix '${mskIamHome}/node' --ignore-scripts --no-audit --no-fund`,
      `cp test/compat/msk-iam/packages/package-lock.json '${mskIamHome}/node/done'`,
    ],
  },
  'msk-iam-python': pythonPackages(
    'test/compat/msk-iam/requirements.txt',
    join(mskIamHome, 'python'),
  ),
  'js-runtimes': {
    present: () =>
      succeeds(`cmp test/packaging/runtimes/tools/package-lock.json '${runtimesHome}/done'`),
    install: [
      `mkdir -p '${runtimesHome}'`,
      `cp test/packaging/runtimes/tools/package*.json '${runtimesHome}'`,
      `npm ci --prefix '${runtimesHome}' --ignore-scripts --no-audit --no-fund`,
      // These scripts move the binary for this platform into place.
      `cd '${runtimesHome}/node_modules/bun' && node install.js`,
      `cd '${runtimesHome}/node_modules/deno' && node install.cjs`,
      `cp test/packaging/runtimes/tools/package-lock.json '${runtimesHome}/done'`,
    ],
  },
  platformatic: {
    present: () => existsSync(join(platformatic, 'node_modules/@platformatic/kafka')),
    install: [`npm ci --prefix ${platformatic} --no-audit --no-fund`],
  },
} satisfies Record<string, Tool>

export type ToolName = keyof typeof tools

export const TOOL_NAMES = Object.keys(tools).sort()

export const isToolName = (name: string): name is ToolName => Object.hasOwn(tools, name)

const toolOf = (name: string): Tool => tools[name as ToolName]

/** The results of the checks. Many files share a tool, and a check can take a second. */
const presence = new Map<string, boolean>()

/** Checks a tool and those that it needs. */
export function isInstalled(name: string): boolean {
  const { needs = [], present } = toolOf(name)
  return needs.every(isInstalled) && presence.getOrInsertComputed(name, present)
}

/** Whether each installation command has succeeded. Several tools share one, such as `apt-get update`. */
const outcomes = new Map<string, boolean>()

async function runOnce(name: string, command: string): Promise<boolean> {
  if (!outcomes.has(command)) {
    console.log(`# ${name}: ${command}`)
    const child = spawn('bash', ['-c', command], { stdio: ['ignore', 'inherit', 'inherit'] })
    const [code] = await once(child, 'close')
    outcomes.set(command, code === 0)
  }
  return outcomes.get(command)!
}

async function install(name: string): Promise<boolean> {
  const { needs = [], installer = [], install: commands } = toolOf(name)
  if ((await missingTool(needs, true)) !== undefined) return false
  if (isInstalled(name)) return true
  if ((await missingTool(installer, true)) !== undefined) return false
  const needsApt = commands.some((command) => command.startsWith(`${sudo}apt-get`))
  if (needsApt && !succeeds('command -v apt-get')) return false
  for (const command of commands) {
    if (!(await runOnce(name, command))) return false
  }
  presence.delete(name)
  return isInstalled(name)
}

/**
 * Returns the first tool that is missing, after trying to install it if `mayInstall` is set.
 * Calls must not overlap, because package managers hold locks.
 */
export async function missingTool(
  names: readonly string[],
  mayInstall: boolean,
): Promise<string | undefined> {
  for (const name of names) {
    if (isInstalled(name)) continue
    if (!mayInstall || !(await install(name))) return name
  }
  return undefined
}
