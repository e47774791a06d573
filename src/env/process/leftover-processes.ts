import fs from 'node:fs'

/**
 * Sends SIGTERM to the processes of this process group that have inherited a variable. That finds a command's
 * descendants after their parent has exited, and spares daemons, which have their own group. It needs Linux.
 *
 * @param variable `NAME=VALUE`, with a value that no other command has
 */
export function terminateLeftovers(variable: string): void {
  if (!fs.existsSync('/proc/self/stat')) return
  const ownGroup = groupOf('self')
  for (const pid of fs.readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    try {
      if (groupOf(pid) !== ownGroup) continue
      const variables = fs.readFileSync(`/proc/${pid}/environ`, 'utf8').split('\0')
      if (variables.includes(variable)) process.kill(Number(pid), 'SIGTERM')
    } catch {
      // The process has exited, or belongs to another user.
    }
  }
}

function groupOf(pid: string): string | undefined {
  const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8')
  // The program's name can contain any character. The state and the parent follow it.
  return stat.slice(stat.lastIndexOf(') ') + 2).split(' ')[2]
}
