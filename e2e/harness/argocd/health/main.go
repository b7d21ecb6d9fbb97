// Runs health checks in gopher-lua, the VM of Argo CD. As there, the object is the global obj, and the
// string and math libraries are absent. Input: a JSON list of {script, object}. Output: a list of results.
package main

import (
	"encoding/json"
	"log"
	"os"

	lua "github.com/yuin/gopher-lua"
)

type check struct {
	Script string
	Object any
}

func toLua(vm *lua.LState, value any) lua.LValue {
	table := vm.NewTable()
	switch value := value.(type) {
	case nil:
		return lua.LNil
	case bool:
		return lua.LBool(value)
	case float64:
		return lua.LNumber(value)
	case string:
		return lua.LString(value)
	case []any:
		for _, item := range value {
			table.Append(toLua(vm, item))
		}
	case map[string]any:
		for name, item := range value {
			table.RawSetString(name, toLua(vm, item))
		}
	}
	return table
}

func run(each check) map[string]string {
	vm := lua.NewState(lua.Options{SkipOpenLibs: true})
	defer vm.Close()
	vm.Push(vm.NewFunction(lua.OpenBase))
	vm.Call(0, 0)
	vm.SetGlobal("obj", toLua(vm, each.Object))
	if err := vm.DoString(each.Script); err != nil {
		log.Fatal(err)
	}
	result := vm.Get(-1)
	return map[string]string{
		"status":  vm.GetField(result, "status").String(),
		"message": vm.GetField(result, "message").String(),
	}
}

func main() {
	var checks []check
	if err := json.NewDecoder(os.Stdin).Decode(&checks); err != nil {
		log.Fatal(err)
	}
	results := make([]map[string]string, len(checks))
	for i, each := range checks {
		results[i] = run(each)
	}
	if err := json.NewEncoder(os.Stdout).Encode(results); err != nil {
		log.Fatal(err)
	}
}
