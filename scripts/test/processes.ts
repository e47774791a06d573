// Assigns test files to processes. Short tests share one, because loading the sources costs more than most of them do.
import { DEFAULT_TIMEOUT_SECONDS, type TestFile } from './test-file.ts'

export interface TestProcess extends Pick<TestFile, 'tools' | 'weight' | 'timeoutSeconds'> {
  readonly label: string
  readonly paths: readonly string[]
}

/** The folders whose files share processes, and the maximum number of quick files in each. Those that wait most come first. */
const SHARED_FOLDERS = [
  { folder: 'test/compat/kafkajs/', maxFiles: 25 },
  { folder: 'test/integration/', maxFiles: 20 },
  { folder: 'test/unit/', maxFiles: 140 },
]
const MAX_SLOW_FILES = 25
const QUICK_TIMEOUT_SECONDS = 600
const SLOW_TIMEOUT_SECONDS = 1200

const declaresNothing = ({ tools, weight, timeoutSeconds }: TestFile): boolean =>
  tools.length === 0 && weight === 1 && timeoutSeconds === DEFAULT_TIMEOUT_SECONDS

/** Divides files evenly. Neighbours go to different processes, because they tend to be equally slow. */
function share(
  name: string,
  files: readonly TestFile[],
  maxFiles: number,
  timeoutSeconds: number,
): TestProcess[] {
  const count = Math.ceil(files.length / maxFiles)
  return Array.from({ length: count }, (_, at) => ({
    label: count === 1 ? name : `${name} (${at + 1} of ${count})`,
    paths: files.filter((_, index) => index % count === at).map(({ path }) => path),
    tools: [],
    weight: 1,
    timeoutSeconds,
  }))
}

/** Returns the processes in the order in which they should start. */
export function assignProcesses(files: readonly TestFile[]): TestProcess[] {
  const processes: TestProcess[] = []
  for (const { folder, maxFiles } of SHARED_FOLDERS) {
    const inFolder = files.filter((file) => file.path.startsWith(folder) && declaresNothing(file))
    const { quick = [], slow = [] } = Object.groupBy(inFolder, ({ tier }) => tier)
    processes.push(...share(`${folder}*`, quick, maxFiles, QUICK_TIMEOUT_SECONDS))
    processes.push(...share(`${folder}*.slow`, slow, MAX_SLOW_FILES, SLOW_TIMEOUT_SECONDS))
  }
  const shared = new Set(processes.flatMap(({ paths }) => paths))
  for (const { path, tools, weight, timeoutSeconds } of files) {
    if (!shared.has(path))
      processes.push({ label: path, paths: [path], tools, weight, timeoutSeconds })
  }
  // A long process must not start last.
  return processes.sort((a, b) => b.weight - a.weight || b.timeoutSeconds - a.timeoutSeconds)
}
