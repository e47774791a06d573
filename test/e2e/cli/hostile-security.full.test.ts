import { t } from '#tap'
import { testHostileClients } from './hostile-security.ts'

testHostileClients(t, 0.1)
