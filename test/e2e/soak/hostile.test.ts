import t from 'tap'
import { testHostileClients } from '../cli/hostile-security.ts'

testHostileClients(t, 5)
