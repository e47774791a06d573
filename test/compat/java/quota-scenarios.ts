import type { Session } from './session.ts'

const RATES = 'producer_byte_rate=1024,consumer_byte_rate=2048,request_percentage=12.5'

/** Manages user, client and IP quotas, including invalid ones. */
export async function quotas(s: Session): Promise<void> {
  const configs = (...args: string[]) => s.run('configs', args)
  const set = (text: string, ...entity: string[]) =>
    configs('--alter', ...entity, '--add-config', text)
  const user = ['--entity-type', 'users', '--entity-name', 'alice']
  const client = ['--entity-type', 'clients', '--entity-name', 'app']
  await set('SCRAM-SHA-256=[iterations=4096,password=secret]', ...user)
  await set(RATES, ...user)
  await set('producer_byte_rate=1', ...user, ...client)
  await set(RATES, ...client)
  await set('consumer_byte_rate=5', '--entity-type', 'clients', '--entity-default')
  await set('connection_creation_rate=10', '--entity-type', 'ips', '--entity-name', '127.0.0.1')
  await set('connection_creation_rate=20', '--entity-type', 'ips', '--entity-default')
  await set('producer_byte_rate=0', ...client)
  await configs('--describe', '--entity-type', 'users')
  await configs('--describe', '--entity-type', 'clients')
  await configs('--describe', '--entity-type', 'ips')
  await configs('--describe', '--entity-type', 'users', '--entity-type', 'clients')
  await configs('--alter', ...client, '--delete-config', 'producer_byte_rate,request_percentage')
  await configs('--describe', ...user)
}
