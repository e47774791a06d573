import { execFileSync } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'

/** Returns the ids of a process's children, in ascending order (not on Windows). */
export function childProcesses(pid: number): number[] {
  const ids = process.platform === 'linux' ? fromProc(pid) : fromPs(pid)
  return ids.map(Number).sort((a, b) => a - b)
}

/** Minimal Linux images have no `ps`. */
function fromProc(pid: number): string[] {
  const isChild = (id: string): boolean => {
    try {
      return readFileSync(`/proc/${id}/status`, 'utf8').includes(`\nPPid:\t${pid}\n`)
    } catch {
      return false // The process has just exited.
    }
  }
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name) && isChild(name))
}

function fromPs(pid: number): string[] {
  const table = execFileSync('ps', ['-A', '-o', 'pid=', '-o', 'ppid='], { encoding: 'utf8' })
  return [...table.matchAll(new RegExp(`^ *(\\d+) +${pid} *$`, 'gm'))].map(([, id]) => id!)
}
