// Requires an invoice for every order. Duplicates are allowed: the service is at-least-once.
import assert from 'node:assert/strict'
import { setTimeout as sleep } from 'node:timers/promises'

async function missingInvoices() {
  const response = await fetch(`${process.env.SAMSA_CONTROL_URL}/topics/invoices/records`)
  const { records } = await response.json()
  return ['o1', 'o2', 'o3'].filter((id) => !records.some(({ key }) => key === id))
}

// Leave the service enough time to restart.
const deadline = Date.now() + 10_000
while ((await missingInvoices()).length > 0 && Date.now() < deadline) await sleep(100)

const missing = await missingInvoices()
assert.equal(missing.length, 0, `No invoice for ${missing.join(', ')}`)
