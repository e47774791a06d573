// Builds a test kit for this platform and installs it. Only Node's own modules may be imported here,
// because the script also runs in a checkout without node_modules.
import { type SpawnSyncOptions, type SpawnSyncReturns, spawnSync } from 'node:child_process'
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { delimiter, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { GO_HEADER, type GoKitFile, goKitFiles } from './go.ts'
import { commandName, executableName, platforms } from './platforms.ts'
import { wheelName } from './python.ts'
import { version } from './version.ts'

const USAGE = `Usage: npm run kit -- java|python|go [--project DIR]

Build a test kit for this platform and install it.

  java     Install the JUnit and Spring kits in the local Maven repository
  python   Install the wheel in the project's .venv, or else in the active Python environment
  go       Install the executable in Go's bin directory, and copy the kit to the project's internal/samsa

Options:
  --project DIR  The project that uses the kit (default: the directory in which you run npm)
  -h, --help     Show this help`
/** Older versions ignore the POM inside the jar. */
const INSTALL_FILE = 'org.apache.maven.plugins:maven-install-plugin:3.1.4:install-file'

const root = resolve(import.meta.dirname, '../..')
const platform = `${process.platform}-${process.arch}`
const isWindows = process.platform === 'win32'

interface InstallOptions {
  /** An empty temporary folder for the release products. */
  readonly out: string
  /** The folder of the project that uses the kit. */
  readonly project: string
}

/** Installs a kit, and returns the message for the user. */
type Installer = (options: InstallOptions) => string

/** An error that is printed without a stack trace. */
class KitError extends Error {
  readonly exitCode: number

  constructor(message: string, exitCode = 1) {
    super(message)
    this.exitCode = exitCode
  }
}

function spawn(
  command: string,
  args: readonly string[],
  options?: Pick<SpawnSyncOptions, 'cwd' | 'stdio'>,
): SpawnSyncReturns<string> {
  // On Windows, mvn is a batch file. Its arguments here never need quoting.
  const shell = isWindows && command === 'mvn'
  return spawnSync(command, args, { encoding: 'utf8', shell, ...options })
}

const works = (command: string, ...args: string[]) => spawn(command, args).status === 0

function run(
  command: string,
  args: readonly string[],
  cwd: string,
  advice = 'see its output above',
): void {
  const { status, error } = spawn(command, args, { cwd, stdio: ['ignore', 'inherit', 'inherit'] })
  if (status !== 0) throw new KitError(`${command} ${args[0]} failed: ${error?.message ?? advice}`)
}

function runBuildScript(...args: string[]): void {
  run(process.execPath, ['scripts/install-build-packages.mjs'], root)
  console.log(`Building samsa ${version} for ${platform}`)
  run(process.execPath, args, root)
}

/** Builds release products, and returns the names of their files. */
function build(out: string, ...products: string[]): string[] {
  runBuildScript('scripts/release.mjs', '--platform', platform, '--out', out, ...products)
  return readdirSync(out).sort()
}

function installJava({ out }: InstallOptions): string {
  if (!works('mvn', '--version'))
    throw new KitError('The Java kit requires JDK 25 or later, and mvn on the PATH')
  for (const jar of build(out, 'java', 'spring').filter((name) => name.endsWith('.jar'))) {
    run('mvn', ['-q', '-B', INSTALL_FILE, `-Dfile=${jar}`], out)
  }
  return `Installed in the local Maven repository. Add one test dependency:
  samsa:samsa-spring-kafka:${version}   for @EmbeddedKafka tests
  samsa:samsa-junit:${version}          for the JUnit extension alone
For other machines and CI, see kits/java/README.md.`
}

/** @throws KitError if a distribution named samsa is installed, whose files the kit would overwrite */
function requireNoOtherSamsa(python: string): void {
  if (!works(python, '-c', 'from importlib.metadata import version; version("samsa")')) return
  throw new KitError(
    `${python} has another distribution named samsa, whose files the kit would overwrite. ` +
      'Run "pip uninstall samsa", or use another virtual environment.',
  )
}

/** Builds the wheel into release/local, where it stays, because `pip freeze` refers to its path. */
function buildWheel(): string {
  const folder = join(root, 'release/local')
  const wheel = join(folder, wheelName(version, platform))
  mkdirSync(folder, { recursive: true })
  runBuildScript('scripts/release/pack-wheel.ts', platform, wheel)
  return wheel
}

function installPython({ project }: InstallOptions): string {
  const environments = [join(project, '.venv')]
  if (process.env.VIRTUAL_ENV) environments.push(process.env.VIRTUAL_ENV)
  const paths = environments.map((each) =>
    join(each, isWindows ? 'Scripts/python.exe' : 'bin/python'),
  )
  const python = [...paths, 'python3', 'python'].find((each) => works(each, '--version'))
  if (python === undefined)
    throw new KitError('The Python kit requires Python 3.15 or later on the PATH')
  const hasPip = works(python, '-m', 'pip', '--version')
  if (!hasPip && !works('uv', '--version'))
    throw new KitError(`${python} has no pip, and uv is not on the PATH`)
  requireNoOtherSamsa(python)
  const wheel = buildWheel()
  const advice =
    'activate a virtual environment, or pass --project with a directory that has a .venv'
  const pip = (...args: string[]) =>
    hasPip
      ? run(python, ['-m', 'pip', '--quiet', ...args], project, advice)
      : run('uv', ['pip', ...args, '--quiet', '--python', python], project, advice)
  pip('install', '--force-reinstall', wheel)
  return `Installed ${wheel} for ${python}.
Tests that take the pytest fixture "samsa" get a broker. For other machines and CI, see kits/python/README.md.`
}

const isGenerated = (path: string) =>
  path.endsWith('.go') && readFileSync(path, 'utf8').startsWith(GO_HEADER)
const pathsIn = (folder: string) =>
  existsSync(folder) ? readdirSync(folder).map((name) => join(folder, name)) : []

/** Replaces the kit's files in a folder, and keeps any others. */
function writeGoKit(folder: string, files: readonly GoKitFile[]): void {
  for (const path of pathsIn(folder).filter(isGenerated)) rmSync(path)
  mkdirSync(folder, { recursive: true })
  for (const { name, content } of files) writeFileSync(join(folder, name), content)
}

/** Copies the kit to a project as a package. */
function addGoKit(project: string): string {
  const { status, stdout, stderr } = spawn('go', ['mod', 'edit', '-json'], { cwd: project })
  if (status !== 0) throw new KitError(`Cannot read ${join(project, 'go.mod')}: ${stderr.trim()}`)
  const { Module }: { Module: { Path: string } } = JSON.parse(stdout)
  const files = goKitFiles({ root, version })
  const folder = join(project, 'internal/samsa')
  const existing = pathsIn(folder)
  if (existing.length > 0 && !existing.some(isGenerated)) {
    throw new KitError(`Cannot copy the kit: ${folder} contains other files. Move them first.`)
  }
  writeGoKit(
    folder,
    files.filter(({ name }) => name !== 'go.mod'),
  )
  return `Copied the kit to ${folder}. Commit it, and import "${Module.Path}/internal/samsa" in your tests.`
}

function installGo({ out, project }: InstallOptions): string {
  const { status, stdout } = spawn('go', ['env', '-json', 'GOBIN', 'GOPATH'])
  if (status !== 0) throw new KitError('The Go kit requires go on the PATH')
  const { GOBIN, GOPATH }: { GOBIN: string; GOPATH: string } = JSON.parse(stdout)
  const bin = GOBIN || join(GOPATH.split(delimiter)[0]!, 'bin')
  const executable = join(bin, commandName(platform))
  build(out, 'executable')
  mkdirSync(bin, { recursive: true })
  // A running executable cannot be overwritten, but it can be replaced.
  cpSync(join(out, executableName(version, platform)), `${executable}.new`)
  renameSync(`${executable}.new`, executable)
  const isProject = project !== join(root, 'kits/go') && existsSync(join(project, 'go.mod'))
  const result = isProject ? addGoKit(project) : 'To add the kit to a project, pass --project DIR.'
  return `Installed ${executable}.\n${result}`
}

const INSTALLERS = new Map<string, Installer>([
  ['java', installJava],
  ['python', installPython],
  ['go', installGo],
])

function parse() {
  try {
    return parseArgs({
      allowPositionals: true,
      options: { project: { type: 'string' }, help: { type: 'boolean', short: 'h' } },
    })
  } catch (error) {
    if (!(error instanceof Error)) throw error
    throw new KitError(`${error.message}\n\n${USAGE}`, 2)
  }
}

function main(): string {
  const { values, positionals } = parse()
  if (values.help) return USAGE
  const [kit = ''] = positionals
  const install = INSTALLERS.get(kit)
  if (positionals.length !== 1 || install === undefined) {
    throw new KitError(`Expected one kit: java, python or go\n\n${USAGE}`, 2)
  }
  if (!Object.hasOwn(platforms, platform)) {
    throw new KitError(
      `There is no executable for ${platform}. Supported: ${Object.keys(platforms).join(', ')}`,
    )
  }
  const project = resolve(process.env.INIT_CWD ?? '', values.project ?? '')
  if (!existsSync(project)) throw new KitError(`--project ${project}: no such directory`, 2)
  if (kit === 'go' && values.project !== undefined && !existsSync(join(project, 'go.mod'))) {
    throw new KitError(`--project ${project}: no go.mod; run go mod init first`, 2)
  }
  using out = mkdtempDisposableSync(join(tmpdir(), 'samsa-kit-'))
  return install({ out: out.path, project })
}

try {
  console.log(main())
} catch (error) {
  if (!(error instanceof KitError)) throw error
  console.error(error.message)
  process.exitCode = error.exitCode
}
