import { NodeDisk } from '../../../env/disk/node-disk.ts'
import { randomUuid, systemRandom } from '../../../env/random.ts'
import { systemClock } from '../../../env/time/clock.ts'
import { METADATA_VERSION, supportedFeatures } from '../../../metadata/features.ts'
import { formatStorage } from '../storage/format.ts'
import { storageInfo } from '../storage/info.ts'
import { isShort } from '../storage/initial-levels.ts'
import { nodeStorage } from '../storage/node-storage.ts'
import { dependencyLines, versionMapping } from './feature-levels.ts'
import { ToolError } from './options.ts'
import type { Argument } from './syntax.ts'
import type { Tool, ToolCall } from './tool.ts'

const CONFIG: Argument = {
  names: ['--config', '-c'],
  isRequired: true,
  help: "The node's server.properties",
}
const RELEASE: Argument = {
  names: ['--release-version', '-r'],
  help: 'Use the feature levels of this release, such as 4.1',
}

/** `kafka-storage.sh` */
export const storageTool: Tool = {
  options: {
    common: [],
    commands: {
      info: { help: "Describe a node's log directories", options: [CONFIG] },
      format: {
        help: "Format a node's log directories",
        options: [
          CONFIG,
          {
            names: ['--cluster-id', '-t'],
            isRequired: true,
            help: 'Cluster ID, the same on all nodes; generate one with random-uuid',
          },
          {
            names: ['--add-scram', '-S'],
            help: 'Add an initial SCRAM user, for example SCRAM-SHA-256=[name=alice,password=secret]',
          },
          {
            names: ['--ignore-formatted', '-g'],
            isFlag: true,
            help: 'Skip directories that are already formatted',
          },
          RELEASE,
          {
            names: ['--feature', '-f'],
            help: 'Set an initial feature level, such as group.version=1',
          },
          {
            oneOf: [
              {
                names: ['--standalone', '-s'],
                isFlag: true,
                help: 'Make this controller the only initial voter',
              },
              {
                names: ['--no-initial-controllers', '-N'],
                isFlag: true,
                help: 'Join an existing quorum',
              },
              {
                names: ['--initial-controllers', '-I'],
                help: 'Initial voters: ID@HOST:PORT:DIRECTORY-ID,...',
              },
            ],
          },
        ],
      },
      'version-mapping': {
        help: 'Show the feature levels of a release',
        options: [RELEASE],
      },
      'feature-dependencies': {
        help: 'Show the dependencies of a feature level',
        options: [
          {
            names: ['--feature', '-f'],
            isRequired: true,
            help: 'Feature and level, such as group.version=1',
          },
        ],
      },
      'random-uuid': { help: 'Print a random UUID', options: [] },
    },
  },
  run: async (call) => RUN[call.options.args[0]!]!(call),
}

const RUN: Readonly<Record<string, (call: ToolCall) => void>> = {
  info({ options, print }) {
    const disk = new NodeDisk()
    const { directories } = configuredStorage(options.required('config'), disk)
    const { lines, hasProblems } = storageInfo(disk, directories)
    for (const line of lines) print(line)
    if (hasProblems) throw new ToolError('')
  },

  format({ options, print }) {
    const disk = new NodeDisk()
    formatStorage(
      {
        ...configuredStorage(options.required('config'), disk),
        clusterId: options.required('cluster-id'),
        isStandalone: options.has('standalone'),
        initialControllers: options.value('initial-controllers'),
        hasNoInitialControllers: options.has('no-initial-controllers'),
        users: options.values('add-scram'),
        features: options.values('feature'),
        release: options.value('release-version'),
        ignoresFormatted: options.has('ignore-formatted'),
      },
      { disk, random: systemRandom, nowMs: systemClock.now(), print },
    )
  },

  'version-mapping'({ options, print }) {
    for (const line of versionMapping(options.value('release-version'))) print(line)
  },

  'feature-dependencies'({ options, print }) {
    for (const text of options.values('feature')) {
      for (const line of dependencies(text)) print(line)
    }
  },

  'random-uuid'({ print }) {
    print(randomUuid(systemRandom))
  },
}

const configuredStorage = (file: string, disk: NodeDisk) =>
  nodeStorage(['--config', file], false, disk, process.env)

function dependencies(text: string): readonly string[] {
  const [name = '', level, ...rest] = text.split('=').map((part) => part.trim())
  if (level === undefined || rest.length > 0) {
    throw new ToolError(
      `Invalid feature format: ${text}. Expected format: 'feature=version' (e.g. 'group.version=1')`,
    )
  }
  if (!isShort(level)) throw new ToolError(`Invalid version format: ${level} for feature ${name}`)
  const range = supportedFeatures.get(name)
  if (range === undefined) throw new ToolError(`Unknown feature: ${name}`)
  const isKnown = Number(level) >= range.min && Number(level) <= range.max
  if (isKnown || name === METADATA_VERSION) return dependencyLines(name, Number(level))
  throw new ToolError(`Feature level ${level} is not supported for feature ${name}`)
}
