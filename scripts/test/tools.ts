// The external tools that the parts of the test suite need, and their installers.
import { spawn, spawnSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { NODE_VERSION } from '../release/platforms.ts'

const sudo = process.getuid?.() === 0 ? '' : 'sudo '
const cache = join(homedir(), '.cache')
const kafkaReleases = JSON.parse(readFileSync('test/support/apache-kafka/releases.json', 'utf8'))
const kafkaHome = (release) => join(cache, `samsa-test-kafka-${release}`)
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
const platformatic = 'test/compat/platformatic'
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

const chromium =
  {
    darwin: '/Applications/Google Chrome.app/Contents/MacOS/Google Chrome',
    win32: 'C:/Program Files/Google/Chrome/Application/chrome.exe',
  }[process.platform] ?? '/usr/bin/chromium'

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

/** Returns the variables that select a part's Apache Kafka release. */
export function kafkaEnvironment(part) {
  const release = kafkaReleases[part.tools?.includes('latest kafka') ? 'latest' : 'previous']
  return { SAMSA_TEST_KAFKA: release, KAFKA_HOME: kafkaHome(release) }
}

const succeeds = (command) => spawnSync('bash', ['-c', command], { stdio: 'ignore' }).status === 0

/** The jars of a pom.xml. The file `done` is a copy of it, so that a change downloads them again. */
const packages = (pom, home, flags = '') => ({
  present: () => succeeds(`cmp '${pom}' '${home}/done'`),
  install: [
    `rm -f '${home}'/*.jar '${home}'/*.jsa`,
    `mvn -q -B -f ${pom} dependency:copy-dependencies -DoutputDirectory='${home}' ${flags}`,
    `cp ${pom} '${home}/done'`,
  ],
})

const kafkaPackages = (release) =>
  packages('test/support/apache-kafka/pom.xml', kafkaHome(release), `-Dkafka.version=${release}`)

/** For each tool, a check that it is installed and the commands that install it. */
const tools = {
  curl: {
    present: () => succeeds('curl --json x --version'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy curl`],
  },
  make: {
    present: () => succeeds('command -v make'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy make`],
  },
  jq: {
    present: () => succeeds('command -v jq'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy jq`],
  },
  'network namespaces': {
    present: () => succeeds('test/support/sandbox.sh true'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy iproute2 procps util-linux`],
  },
  kcat: {
    present: () => succeeds('command -v kcat'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy kcat`],
  },
  tshark: {
    present: () => succeeds('command -v tshark'),
    install: [
      `${sudo}apt-get update -q`,
      `${sudo}DEBIAN_FRONTEND=noninteractive apt-get install -qy --no-install-recommends tshark`,
    ],
  },
  'Wine and Windows Node': {
    present: () => existsSync(join(wineHome, `done-${NODE_VERSION}`)),
    install: [
      `${sudo}apt-get update -q`,
      `${sudo}apt-get install -qy --no-install-recommends debian-archive-keyring mmdebstrap patchelf`,
      `sh scripts/test/install-windows-node.sh '${wineHome}' ${NODE_VERSION}`,
    ],
  },
  chromium: {
    present: () => existsSync(toolEnvironment.SAMSA_TEST_CHROMIUM),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy chromium`],
  },
  firefox: {
    present: () => succeeds('command -v firefox-esr || command -v firefox'),
    install: [
      `${sudo}apt-get update -q`,
      `${sudo}apt-get install -qy --no-install-recommends firefox-esr`,
    ],
  },
  java: {
    present: () => succeeds('command -v java'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy default-jre-headless`],
  },
  jdk: {
    present: () => succeeds('command -v javac'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy default-jdk-headless`],
  },
  maven: {
    present: () =>
      succeeds('command -v mvn') ||
      ['kafka', 'latest kafka', 'kafka-clients 0.9', 'kafka connect'].every((name) =>
        tools[name].present(),
      ),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy maven`],
  },
  mvn: {
    present: () => succeeds('command -v mvn'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy maven`],
  },
  kafka: kafkaPackages(kafkaReleases.previous),
  'latest kafka': kafkaPackages(kafkaReleases.latest),
  'kafka-clients 0.9': packages('test/compat/java-legacy/pom.xml', kafkaLegacyHome),
  "Kafka's test jars": packages('test/compat/kafka-suite/pom.xml', kafkaSuiteHome),
  'apache avro': packages('test/compat/avro/pom.xml', avroHome),
  python: {
    present: () => succeeds('python3 -m venv --help'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy python3 python3-venv`],
  },
  'confluent-kafka': {
    present: () => succeeds(`'${toolEnvironment.SAMSA_TEST_PYTHON}' -c 'import confluent_kafka'`),
    install: [
      `python3 -m venv '${pythonHome}'`,
      `'${toolEnvironment.SAMSA_TEST_PYTHON}' -m pip install -q -r test/compat/confluent/requirements.txt`,
    ],
  },
  aiokafka: {
    present: () => succeeds(`'${toolEnvironment.SAMSA_TEST_PYTHON}' -c 'import aiokafka'`),
    install: [
      `python3 -m venv '${pythonHome}'`,
      `'${toolEnvironment.SAMSA_TEST_PYTHON}' -m pip install -q -r test/compat/test-api/requirements.txt`,
    ],
  },
  faust: {
    present: () => succeeds(`'${toolEnvironment.SAMSA_TEST_FAUST}' -c 'import faust'`),
    install: [
      `python3 -m venv '${faustHome}'`,
      `'${toolEnvironment.SAMSA_TEST_FAUST}' -m pip install -q -r test/compat/production/requirements.txt`,
    ],
  },
  'kafka-python': {
    present: () =>
      succeeds(`'${toolEnvironment.SAMSA_TEST_KAFKA_PYTHON}' -c 'import kafka, snappy'`),
    install: [
      `python3 -m venv '${kafkaPythonHome}'`,
      `'${toolEnvironment.SAMSA_TEST_KAFKA_PYTHON}' -m pip install -q -r test/compat/kafka-python/requirements.txt`,
    ],
  },
  protoc: {
    present: () => succeeds(`'${toolEnvironment.SAMSA_TEST_PROTOC}' -c 'import grpc_tools'`),
    install: [
      `python3 -m venv '${protocHome}'`,
      `'${toolEnvironment.SAMSA_TEST_PROTOC}' -m pip install -q -r test/compat/protoc/requirements.txt`,
    ],
  },
  'fastavro and protobuf': {
    present: () =>
      succeeds(`'${toolEnvironment.SAMSA_TEST_SERIALIZERS}' -c 'import fastavro, google.protobuf'`),
    install: [
      `python3 -m venv '${serializersHome}'`,
      `'${toolEnvironment.SAMSA_TEST_SERIALIZERS}' -m pip install -q -r test/compat/random-records/requirements.txt`,
    ],
  },
  'kafka connect': packages('test/compat/connect/pom.xml', connectHome),
  'Spring Boot': packages('test/compat/client-settings/pom.xml', join(frameworksHome, 'java')),
  NestJS: {
    present: () => existsSync(join(frameworksHome, 'node/package/index.d.ts')),
    // Only its type declarations are read.
    install: [
      `mkdir -p '${frameworksHome}/node'`,
      `cd '${frameworksHome}/node' && tar xzf "$(npm pack --silent @nestjs/microservices@11.2.12)"`,
    ],
  },
  cargo: {
    present: () => succeeds('cargo --version && command -v c++ && command -v make'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy cargo g++ make`],
  },
  go: {
    // Older releases cannot read go.mod. These download the toolchain that it requires.
    present: () => succeeds(`go version | grep -Eq 'go(1\\.(2[4-9]|[3-9][0-9])|[2-9])'`),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy golang-go`],
  },
  'Ruff and mypy': {
    present: () =>
      succeeds(`cmp test/packaging/kits/linters/requirements.txt '${lintersHome}/python/done'`),
    install: [
      `python3 -m venv '${lintersHome}/python'`,
      `'${lintersHome}/python/bin/pip' install -q --no-compile -r test/packaging/kits/linters/requirements.txt`,
      `cp test/packaging/kits/linters/requirements.txt '${lintersHome}/python/done'`,
    ],
  },
  checkstyle: packages('test/packaging/kits/linters/pom.xml', join(lintersHome, 'java')),
  uv: {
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
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy zsh`],
  },
  fish: {
    present: () => succeeds('command -v fish'),
    install: [`${sudo}apt-get update -q`, `${sudo}apt-get install -qy fish`],
  },
  'qemu for arm64': {
    present: () =>
      succeeds(
        'qemu-aarch64 -L /usr/aarch64-linux-gnu --version && test -e /usr/aarch64-linux-gnu/lib/libstdc++.so.6',
      ),
    install: [
      `${sudo}apt-get update -q`,
      `${sudo}apt-get install -qy qemu-user libc6-arm64-cross libstdc++6-arm64-cross`,
    ],
  },
  containers: {
    present: () => existsSync(join(containersHome, 'done')) || succeeds('docker info'),
    install: [`bash test/packaging/containers/setup '${containersHome}'`],
  },
  '@confluentinc/kafka-javascript': {
    present: () => succeeds(`'${process.execPath}' -e "require('${confluentNode}')"`),
    // Its binary is downloaded from GitHub, or built if GitHub is unreachable.
    install: [
      `mkdir -p '${confluentNodeHome}'`,
      `cp test/compat/confluent-node/package*.json '${confluentNodeHome}'`,
      `npm ci --prefix '${confluentNodeHome}' --ignore-scripts --no-audit --no-fund`,
      `cd '${confluentNode}' && npx node-pre-gyp install || (` +
        `${sudo}apt-get update -q && ` +
        `${sudo}apt-get install -qy build-essential python3 libcurl4-openssl-dev libsasl2-dev ` +
        'libssl-dev libzstd-dev zlib1g-dev && ' +
        `npm_config_nodedir='${join(process.execPath, '../..')}' CKJS_LINKING=dynamic ` +
        'npx node-pre-gyp install --build-from-source)',
    ],
  },
  "confluent-kafka's serialisers": {
    present: () =>
      succeeds(`'${toolEnvironment.SAMSA_TEST_REGISTRY_PYTHON}' -c 'import fastavro, celpy'`),
    install: [
      `python3 -m venv '${registryPythonHome}'`,
      `'${toolEnvironment.SAMSA_TEST_REGISTRY_PYTHON}' -m pip install -q -r test/compat/schema-registry/python/requirements.txt`,
    ],
  },
  "Node's clients of schema registries": {
    present: () => existsSync(join(registryNodeHome, 'done')),
    install: [
      `mkdir -p '${registryNodeHome}'`,
      `cp test/compat/schema-registry/node/package*.json '${registryNodeHome}'`,
      `npm ci --prefix '${registryNodeHome}' --ignore-scripts --no-audit --no-fund`,
      `touch '${registryNodeHome}/done'`,
    ],
  },
  "Confluent's Java client": packages(
    'test/compat/schema-registry/java/pom.xml',
    confluentJavaHome,
  ),
  'MSK IAM for Java': packages('test/compat/msk-iam/pom.xml', join(mskIamHome, 'java')),
  'MSK IAM for Node': {
    present: () => succeeds(`cmp test/compat/msk-iam/package-lock.json '${mskIamHome}/node/done'`),
    install: [
      `mkdir -p '${mskIamHome}/node'`,
      `cp test/compat/msk-iam/package*.json '${mskIamHome}/node'`,
      `npm ci --prefix '${mskIamHome}/node' --ignore-scripts --no-audit --no-fund`,
      `cp test/compat/msk-iam/package-lock.json '${mskIamHome}/node/done'`,
    ],
  },
  'MSK IAM for Python': {
    present: () => succeeds(`cmp test/compat/msk-iam/requirements.txt '${mskIamHome}/python/done'`),
    install: [
      `python3 -m venv '${mskIamHome}/python'`,
      `'${mskIamHome}/python/bin/pip' install -q -r test/compat/msk-iam/requirements.txt`,
      `cp test/compat/msk-iam/requirements.txt '${mskIamHome}/python/done'`,
    ],
  },
  'Bun, Deno, Yarn, Jest and Vitest': {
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
  '@platformatic/kafka': {
    present: () => existsSync(join(platformatic, 'node_modules/@platformatic/kafka')),
    install: [`npm ci --prefix ${platformatic} --no-audit --no-fund`],
  },
}

/** Runs an installation command and returns its exit code. */
const install = (command) =>
  new Promise((resolve) => {
    const child = spawn('bash', ['-c', command], { stdio: ['ignore', 'inherit', 'inherit'] })
    child.on('close', resolve)
  })

/** Tools that were found. Many parts share them, and a check can take a second. */
const found = new Set()

function isPresent(name) {
  if (!found.has(name) && tools[name].present()) found.add(name)
  return found.has(name)
}

/** Commands that have succeeded. Several tools share one, such as `apt-get update`. */
const completed = new Set()

/**
 * Returns the name of the first tool of a part that is missing, after trying to install it if
 * `mayInstall` is set. Calls must not overlap, because package managers hold locks.
 */
export async function missingTool(part, mayInstall) {
  for (const name of part.tools ?? []) {
    if (isPresent(name)) continue
    const needsApt = tools[name].install.some((command) => command.startsWith(`${sudo}apt-get`))
    if (!mayInstall || (needsApt && !succeeds('command -v apt-get'))) return name
    for (const command of tools[name].install) {
      if (completed.has(command)) continue
      console.log(`# ${name}: ${command}`)
      if ((await install(command)) !== 0) return name
      completed.add(command)
    }
    if (!isPresent(name)) return name
  }
  return undefined
}

export const describeMissingTool = ({ name }, tool) =>
  `${name}: ${tool} is missing. Install it with npm test -- --install ${name}`
