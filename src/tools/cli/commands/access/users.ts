import { type CommandForm, withOptions } from '../../context/command.ts'

const operations = () => import('./user-operations.ts')

export const userCommands: readonly CommandForm[] = [
  {
    words: 'users',
    help: 'List the users that have SCRAM credentials',
    run: async (call) => (await operations()).listUsers(call),
  },
  withOptions({
    words: 'users create',
    args: ['USER'],
    help: 'Create a SCRAM user, or change its password',
    options: {
      password: {
        value: 'TEXT',
        short: 'p',
        help: 'Set this password (default: the first line of stdin)',
      },
      mechanism: {
        value: 'NAME',
        choices: ['SCRAM-SHA-256', 'SCRAM-SHA-512'],
        help: 'SCRAM-SHA-256 or SCRAM-SHA-512 (default: both)',
      },
    },
    aliases: { '--new-password': '--password', '-m': '--mechanism' },
    hints: { '--password': 'omit it to read the password from stdin' },
    run: async (call) => (await operations()).createUser(call),
  }),
  {
    words: 'users delete',
    args: ['USER'],
    help: 'Delete the SCRAM credentials of a user; its ACLs remain',
    run: async (call) => (await operations()).deleteUser(call),
  },
]
