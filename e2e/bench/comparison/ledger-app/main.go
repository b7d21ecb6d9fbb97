// CometBFT with TimeCoin's payment ledger in its process: the like-for-like peer of `node e2e/bench/comparison.ts`.
// It has CometBFT's own `testnet` and `start` commands.
package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"runtime/debug"

	abcicli "github.com/cometbft/cometbft/abci/client"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/cmd/cometbft/commands"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/cli"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
)

// Trades memory, which is not compared, for fewer garbage collections.
const gcPercent = 200

func main() {
	debug.SetGCPercent(gcPercent)
	commands.RootCmd.AddCommand(commands.TestnetFilesCmd, commands.NewRunNodeCmd(newNode))
	home := filepath.Join(os.Getenv("HOME"), config.DefaultTendermintDir)
	if err := cli.PrepareBaseCmd(commands.RootCmd, "CMT", home).Execute(); err != nil {
		os.Exit(1)
	}
}

func newNode(settings *config.Config, logger log.Logger) (*node.Node, error) {
	nodeKey, err := p2p.LoadOrGenNodeKey(settings.NodeKeyFile())
	if err != nil {
		return nil, fmt.Errorf("loading the node key: %w", err)
	}
	app, err := openLedger(filepath.Join(settings.DBDir(), "ledger.db"))
	if err != nil {
		return nil, fmt.Errorf("opening the ledger: %w", err)
	}
	return node.NewNode(
		settings,
		privval.LoadOrGenFilePV(settings.PrivValidatorKeyFile(), settings.PrivValidatorStateFile()),
		nodeKey,
		clientCreator{app},
		node.DefaultGenesisDocProviderFunc(settings),
		config.DefaultDBProvider,
		node.DefaultMetricsProvider(settings.Instrumentation),
		logger,
	)
}

// clientCreator gives each ABCI connection a lock of its own, so that CheckTx and queries go on during a block.
type clientCreator struct{ app abci.Application }

func (c clientCreator) NewABCIClient() (abcicli.Client, error) {
	return parallelClient{abcicli.NewLocalClient(nil, c.app), c.app}, nil
}

// parallelClient runs CheckTx without the connection's lock. The mempool calls it from the goroutine of each peer and
// of each RPC request, so signatures are verified on all cores.
type parallelClient struct {
	abcicli.Client
	app abci.Application
}

func (c parallelClient) CheckTxAsync(ctx context.Context, request *abci.RequestCheckTx) (*abcicli.ReqRes, error) {
	if request.Type == abci.CheckTxType_Recheck {
		return c.Client.CheckTxAsync(ctx, request)
	}
	response, err := c.app.CheckTx(ctx, request)
	if err != nil {
		return nil, err
	}
	call := abcicli.NewReqRes(abci.ToRequestCheckTx(request))
	call.Response = abci.ToResponseCheckTx(response)
	call.Done()
	// From here on, the callback that the mempool sets runs at once.
	call.InvokeCallback()
	return call, nil
}
