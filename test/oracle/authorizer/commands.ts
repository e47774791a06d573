import { runTool } from '../../support/apache-kafka/apache-kafka.ts'

/** Valid and invalid `kafka-acls.sh` arguments. */
const COMMANDS = [
  '--add --allow-principal User:alice --operation Read --operation Write --topic a --topic b --allow-host 10.0.0.1',
  '--add --allow-principal User:bob --producer --topic a --transactional-id tx --idempotent',
  '--add --allow-principal User:bob --consumer --topic or --group g --resource-pattern-type prefixed',
  '--add --deny-principal User:* --operation All --topic *',
  '--add --allow-principal alice --operation Read --topic a',
  '--list --topic order --resource-pattern-type match',
  '--list --principal User:bob --topic a',
  '--remove --producer --allow-principal User:bob --topic a --force',
  '--remove --topic * --force',
  '--list',
]

const HEADING = /^\s*(Current )?ACLs? .*`ResourcePattern/

/** Runs the commands, and returns the exit code and sorted output of each. */
export async function runAclCommands(bootstrap: string): Promise<Record<string, string[]>> {
  const printed: Record<string, string[]> = {}
  for (const command of COMMANDS) {
    const args = ['--bootstrap-server', bootstrap, ...command.split(' ')]
    const { code, stdout, stderr } = await runTool('acls', args)
    printed[command] = [`exit code ${code}`, ...sortedLines(`${stdout}${stderr}`)]
  }
  return printed
}

/** Prefixes each ACL with its resource and sorts the lines, because Kafka prints them in hash table order. */
function sortedLines(text: string): string[] {
  let heading = ''
  return text
    .split('\n')
    .flatMap((line) => {
      if (HEADING.test(line)) heading = line
      else if (line.trim() !== '') return `${heading} ${line.trim()}`
      return []
    })
    .sort()
}
